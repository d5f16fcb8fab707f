package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;

/** The party that holds or requests a lock. Requests of equal holders are re-entrant. */
public sealed interface LockHolder {

    /** A transaction, which keeps its locks until it is finished or forgotten (R11). */
    record Transaction(TransactionId id) implements LockHolder {}

    /**
     * The holder of a timed lock.
     *
     * @param owner the calling principal, or {@link Header#NO_NAME}
     */
    record Timed(String name, String owner) implements LockHolder {

        boolean isOpenTo(String principal) {
            return owner.equals(Header.NO_NAME) || owner.equals(principal);
        }
    }
}
