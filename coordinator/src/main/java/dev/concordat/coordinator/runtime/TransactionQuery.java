package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branches;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A query for one page of transactions, newest first. Absent criteria match everything.
 *
 * @param olderThan the minimum time since creation
 * @param limit the page size, 1 to {@value #MAX_LIMIT}
 * @param after the last transaction of the previous page
 * @param onlySuspended whether to find only suspended sagas
 */
public record TransactionQuery(
        @Nullable Status status,
        @Nullable ParticipantName participant,
        @Nullable String name,
        @Nullable Duration olderThan,
        int limit,
        @Nullable TransactionId after,
        @Nullable Label label,
        boolean onlySuspended) {

    public static final int MAX_LIMIT = 500;
    public static final int DEFAULT_LIMIT = 50;

    public TransactionQuery {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("limit must be 1 to " + MAX_LIMIT);
        }
    }

    public TransactionQuery(
            @Nullable Status status,
            @Nullable ParticipantName participant,
            @Nullable String name,
            @Nullable Duration olderThan,
            int limit,
            @Nullable TransactionId after) {
        this(status, participant, name, olderThan, limit, after, null, false);
    }

    /**
     * One page of results.
     *
     * @param next the value of {@code after} for the next page, or null on the last page
     */
    public record Page(
            List<GlobalTransaction> items, @Nullable TransactionId next) {}

    Page run(CoordinatorState state, Instant now) {
        LogTime createdUntil =
                olderThan == null ? new LogTime(Long.MAX_VALUE) : new LogTime(now.toEpochMilli()).minus(olderThan);
        // Fetch one more than the page size, to find out whether another page follows.
        List<GlobalTransaction> found = new ArrayList<>(newestUnsummarized(state, createdUntil));
        found.addAll(state.table()
                .newestSummaries(
                        after,
                        createdUntil,
                        outline -> !onlySuspended
                                && matches(
                                        outline.status(), outline.name(), outline.branches(), outline.operatorAbort()),
                        label,
                        limit + 1));
        found.sort(Comparator.comparing(GlobalTransaction::id).reversed());
        List<GlobalTransaction> items = List.copyOf(found.subList(0, Math.min(limit, found.size())));
        return new Page(items, found.size() > limit ? items.getLast().id() : null);
    }

    private List<GlobalTransaction> newestUnsummarized(CoordinatorState state, LogTime createdUntil) {
        TreePMap<TransactionId, GlobalTransaction> all = state.table().byId();
        TreePMap<TransactionId, GlobalTransaction> remaining = after == null ? all : all.headMap(after, false);
        return remaining.descendingMap().values().stream()
                .filter(transaction -> transaction.id().createdAtMillis() <= createdUntil.millis())
                .filter(transaction ->
                        label == null || label.matches(transaction.header().label()))
                .filter(transaction ->
                        !onlySuspended || (transaction instanceof Active active && active.suspendedAt() != null))
                .filter(transaction -> matches(
                        transaction.status(),
                        transaction.header().name(),
                        transaction.branches(),
                        transaction.header().operatorAbort()))
                .limit(limit + 1L)
                .toList();
    }

    private boolean matches(
            Status actualStatus, @Nullable String actualName, Branches branches, @Nullable OperatorAbort abort) {
        return (status == null || actualStatus == status)
                && (name == null || name.equals(actualName))
                && (participant == null
                        || (abort != null && abort.participants().contains(participant))
                        || branches.all().stream()
                                .anyMatch(branch -> branch.participant().equals(participant)));
    }
}
