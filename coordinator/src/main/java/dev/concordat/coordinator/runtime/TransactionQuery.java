package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Branches;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.LogTime;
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
 */
public record TransactionQuery(
        @Nullable Status status,
        @Nullable ParticipantName participant,
        @Nullable String name,
        @Nullable Duration olderThan,
        int limit,
        @Nullable TransactionId after) {

    public static final int MAX_LIMIT = 500;
    public static final int DEFAULT_LIMIT = 50;

    public TransactionQuery {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("limit must be 1 to " + MAX_LIMIT);
        }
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
                        outline -> matches(outline.status(), outline.name(), outline.branches()),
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
                        matches(transaction.status(), transaction.header().name(), transaction.branches()))
                .limit(limit + 1L)
                .toList();
    }

    private boolean matches(Status actualStatus, @Nullable String actualName, Branches branches) {
        return (status == null || actualStatus == status)
                && (name == null || name.equals(actualName))
                && (participant == null
                        || branches.all().stream()
                                .anyMatch(branch -> branch.participant().equals(participant)));
    }
}
