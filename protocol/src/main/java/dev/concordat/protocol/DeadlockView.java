package dev.concordat.protocol;

import java.time.Instant;

/**
 * Wire record: a deadlock that the leader has broken.
 *
 * @param victim the transaction that was aborted
 * @param cycle names the transactions, services, tables and locks of the cycle
 */
public record DeadlockView(String victim, String cycle, Instant at) {}
