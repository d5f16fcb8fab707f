package dev.concordat.protocol;

import java.time.Instant;
import java.util.List;

/**
 * Wire record: the locks that a request acquired for a transaction.
 *
 * @param deadline when the transaction is aborted unless it is decided before
 */
public record TransactionLocksView(String transaction, Instant deadline, List<LockView> locks) {}
