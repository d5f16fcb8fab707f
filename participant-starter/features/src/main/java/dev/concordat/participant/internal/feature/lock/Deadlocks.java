package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.GlobalDeadlockException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.AbortReason;

/** Replaces the failure of a deadlock's victim by {@link GlobalDeadlockException}, however the failure arrived. */
final class Deadlocks {

    private static final String REASON = AbortReason.DEADLOCK.wireName();

    private Deadlocks() {}

    /** Throws if the transaction, which has ended with {@code failure}, was the victim of a deadlock. */
    static void throwIfVictim(BranchScope scope, Throwable failure) {
        if (failure instanceof Error) {
            return;
        }
        if (failure instanceof GlobalTransactionAbortedException aborted
                && aborted.reason().equals(REASON)
                && aborted.transaction().equals(scope.transaction())) {
            throw new GlobalDeadlockException(aborted);
        }
        scope.branches()
                .globalAbortCause()
                .filter(cause -> cause.reason().equals(REASON))
                .ifPresent(cause -> {
                    throw new GlobalDeadlockException(new GlobalTransactionAbortedException(
                            scope.transaction(), REASON, cause.detail(), failure));
                });
    }
}
