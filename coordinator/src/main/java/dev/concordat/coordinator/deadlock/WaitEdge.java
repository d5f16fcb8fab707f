package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.transaction.LockWait.Vertex;
import dev.concordat.protocol.TransactionId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One transaction that waits for another.
 *
 * @param resource what it waits for and where, for people
 * @param reporter the participant that reported the wait; null for a transaction lock
 * @param isForeign whether the waiter belongs to another cluster
 * @param observed when it existed
 */
record WaitEdge(
        Vertex from,
        Vertex to,
        Supplier<String> resource,
        @Nullable String reporter,
        boolean isForeign,
        ObservedInterval observed) {

    TransactionId waiter() {
        return from.transaction();
    }

    TransactionId holder() {
        return to.transaction();
    }
}
