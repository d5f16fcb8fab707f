package dev.concordat.participant.internal.jdbc.lockwait;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.TransactionId;

/** Records why a victim's work fails, so that its initiator gets a {@code GlobalDeadlockException}. */
public final class DeadlockVictims {

    private DeadlockVictims() {}

    public static void mark(BranchScope scope, String cycle) {
        scope.branches().setGlobalRollbackOnly(new AbortCause(AbortCode.DEADLOCK, cycle));
    }

    /** Does nothing unless the current thread works for the victim. */
    public static void markCurrentScope(TransactionId victim, String cycle) {
        BranchScope.current()
                .filter(scope -> scope.transaction().equals(victim))
                .ifPresent(scope -> mark(scope, cycle));
    }
}
