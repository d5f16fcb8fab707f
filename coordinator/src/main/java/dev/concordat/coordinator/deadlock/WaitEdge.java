package dev.concordat.coordinator.deadlock;

import dev.concordat.protocol.TransactionId;

/**
 * One transaction that waits for another.
 *
 * @param resource what it waits for and where, for people
 * @param isForeign whether the waiter belongs to another cluster
 * @param seen when it existed
 */
record WaitEdge(TransactionId waiter, TransactionId holder, String resource, boolean isForeign, Sighting seen) {}
