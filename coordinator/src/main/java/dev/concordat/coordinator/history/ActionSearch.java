package dev.concordat.coordinator.history;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * A query for one page of operator actions, newest first. Absent criteria match everything.
 *
 * @param timeRange the time range of the action
 * @param action the kind of action
 * @param after the last action of the previous page; action ids have the format of transaction ids
 */
record ActionSearch(
        TimeRange timeRange,
        @Nullable String operator,
        @Nullable String action,
        @Nullable TransactionId transaction,
        int limit,
        @Nullable TransactionId after) {}
