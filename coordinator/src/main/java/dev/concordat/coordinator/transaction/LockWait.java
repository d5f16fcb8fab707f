package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;

/**
 * An edge of the wait-for graph: a transaction cannot get its locks before another one has finished.
 *
 * @param request identifies the waiting request
 * @param lock the holder's lock. The waiter requested it, or is queued behind a request that did
 */
public record LockWait(long request, TransactionId waiter, LockName lock, TransactionId holder, LogTime since) {}
