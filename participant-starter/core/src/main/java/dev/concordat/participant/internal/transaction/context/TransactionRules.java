package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.PrepareMode;

/**
 * The rules of one global transaction. The initiator chooses them, and its callees follow them.
 *
 * @param singleTransaction whether it behaves like one local transaction; false for a saga, a read-only call, and a call
 *     whose header lacks {@code rules=single-transaction}
 * @param prepareMode when its branches prepare
 */
public record TransactionRules(boolean singleTransaction, PrepareMode prepareMode) {

    /** Whether a statement outside a local transaction joins the held one. Early prepare holds none. */
    public boolean joinsEveryStatement() {
        return singleTransaction && prepareMode == PrepareMode.ON_REQUEST;
    }

    /** Whether calls list the instances that hold the transaction. A saga could not, because it resumes without them. */
    public boolean listsHolders() {
        return joinsEveryStatement();
    }

    /** Whether JPA may not store changes of entities if they can have missed the writes of a call back. */
    public boolean refusesStaleEntities() {
        return joinsEveryStatement();
    }

    /** Whether a checked exception aborts too, unless {@code noRollbackFor} lists it. */
    public boolean abortsOnAnyException() {
        return singleTransaction;
    }

    /** Whether every transactional event listener follows the global outcome, with or without a local transaction. */
    public boolean listenersFollowOutcome() {
        return singleTransaction;
    }

    /** Whether {@code @CacheEvict} and {@code @CachePut} evict, and evict again after the outcome. */
    public boolean evictsCachesAfterOutcome() {
        return singleTransaction;
    }

    /** Whether the initiator may begin to hold a connection while its instance shuts down, as it may prepare one. */
    public boolean beginsDuringShutdown() {
        return singleTransaction;
    }
}
