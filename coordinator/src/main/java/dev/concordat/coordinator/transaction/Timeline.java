package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The events of a transaction, oldest first. Events that a caller could repeat indefinitely are dropped once there are
 * {@value #MAX_REPEATABLE_SIZE} events.
 *
 * @param isSummary whether only the decision and the completion remain
 */
public record Timeline(List<TransactionEvent> events, boolean isSummary) {

    static final int MAX_REPEATABLE_SIZE = 128;
    static final Timeline EMPTY = new Timeline(List.of());

    public Timeline {
        events = List.copyOf(events);
    }

    public Timeline(List<TransactionEvent> events) {
        this(events, false);
    }

    /** Creates the reduced timeline of a summarized transaction; {@code abortDetail} is null for a commit. */
    static Timeline summary(LogTime decidedAt, @Nullable String abortDetail, LogTime completedAt) {
        TransactionEvent decided = abortDetail == null
                ? new TransactionEvent(decidedAt, TransactionEvent.Kind.COMMIT_DECIDED, null)
                : new TransactionEvent(decidedAt, TransactionEvent.Kind.ABORT_DECIDED, abortDetail);
        return new Timeline(
                List.of(decided, new TransactionEvent(completedAt, TransactionEvent.Kind.COMPLETED, null)), true);
    }

    /** Drops the events with these details if there are too many, because a saga can enlist and remove branches indefinitely. */
    Timeline withoutEventsIfFull(List<String> details) {
        return events.size() < MAX_REPEATABLE_SIZE
                ? this
                : new Timeline(events.stream()
                        .filter(event -> event.detail() == null || !details.contains(event.detail()))
                        .toList());
    }

    /** Returns the detail of the decision to abort, which starts with its reason; null without one. */
    public @Nullable String abortDetail() {
        return events.stream()
                .filter(event -> event.kind() == TransactionEvent.Kind.ABORT_DECIDED)
                .flatMap(event -> Stream.ofNullable(event.detail()))
                .findFirst()
                .orElse(null);
    }

    Timeline plus(LogTime at, TransactionEvent.Kind kind, @Nullable String detail) {
        if (!kind.isNaturallyBounded() && events.size() >= MAX_REPEATABLE_SIZE) {
            return this;
        }
        List<TransactionEvent> updated = new ArrayList<>(events);
        updated.add(new TransactionEvent(at, kind, detail));
        return new Timeline(updated);
    }
}
