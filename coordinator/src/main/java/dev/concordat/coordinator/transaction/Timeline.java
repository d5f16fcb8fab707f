package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import java.util.ArrayList;
import java.util.List;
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

    /** Creates the reduced timeline of a summarized transaction. */
    static Timeline summary(LogTime decidedAt, @Nullable AbortReason reason, LogTime completedAt) {
        TransactionEvent decided = reason == null
                ? new TransactionEvent(decidedAt, TransactionEvent.Kind.COMMIT_DECIDED, null)
                : new TransactionEvent(decidedAt, TransactionEvent.Kind.ABORT_DECIDED, reason.wireName());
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

    Timeline plus(LogTime at, TransactionEvent.Kind kind, @Nullable String detail) {
        if (!kind.isNaturallyBounded() && events.size() >= MAX_REPEATABLE_SIZE) {
            return this;
        }
        List<TransactionEvent> updated = new ArrayList<>(events);
        updated.add(new TransactionEvent(at, kind, detail));
        return new Timeline(updated);
    }
}
