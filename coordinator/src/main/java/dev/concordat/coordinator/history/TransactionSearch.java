package dev.concordat.coordinator.history;

import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * A query for one page of finished transactions, newest first. Absent criteria match everything.
 *
 * @param created the range of the creation time, which is taken from the id
 * @param participant the participant of any of its branches
 * @param reader limits the results to those that this principal may read; null for a caller that may read all
 * @param after the last transaction of the previous page
 */
record TransactionSearch(
        TimeRange created,
        @Nullable Status status,
        @Nullable ParticipantName participant,
        @Nullable String name,
        @Nullable AbortReason reason,
        @Nullable String reader,
        int limit,
        @Nullable TransactionId after,
        @Nullable Label label) {

    TransactionSearch(
            TimeRange created,
            @Nullable Status status,
            @Nullable ParticipantName participant,
            @Nullable String name,
            @Nullable AbortReason reason,
            @Nullable String reader,
            int limit,
            @Nullable TransactionId after) {
        this(created, status, participant, name, reason, reader, limit, after, null);
    }
}
