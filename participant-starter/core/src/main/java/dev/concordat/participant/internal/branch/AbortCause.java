package dev.concordat.participant.internal.branch;

/**
 * The reason why a transaction is rollback-only.
 *
 * @param reason short reason code
 * @param detail human-readable explanation
 */
public record AbortCause(String reason, String detail) {}
