package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * An edge of the wait-for graph: a request cannot get a lock before its holder has finished or, if the lock is free,
 * before an earlier request has left the queue.
 *
 * @param request identifies the waiting request
 */
public record LockWait(long request, Vertex waiter, LockName lock, Vertex blocker) {

    /**
     * A transaction, or one of its requests for which a free lock is reserved. Later requests have one edge to that
     * request instead of one to each of its blockers, which keeps the graph as small as the queue.
     */
    public record Vertex(
            TransactionId transaction, @Nullable Long request) {

        public static Vertex of(TransactionId transaction) {
            return new Vertex(transaction, null);
        }
    }
}
