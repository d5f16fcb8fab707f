package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.detection.Callers;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;

/** Rejects a Spring Batch step that saves its progress in a branch. Steps whose job repository is elsewhere can be branches. */
final class SpringBatchGuard {

    private static final String REASON =
            "a Spring Batch job cannot run inside a global transaction: a step saves its progress in"
                    + " the transaction of each chunk, which as a branch stays invisible to the job repository until the decision. Launch the"
                    + " job outside it (GlobalTransactionContext.outside), and begin one per item or chunk with"
                    + " @GlobalTransactional(propagation = REQUIRES_NEW, sharedIdempotencyKey = true) and an idempotencyKey, without which a repeated chunk commits again";

    private SpringBatchGuard() {}

    /** Checks a statement of a branch. Spring Batch catches the exception, so the transaction also becomes rollback-only. */
    static void check(BranchScope scope, String sql) {
        if (sql.startsWith("UPDATE ") && sql.contains("STEP_EXECUTION") && Callers.isRepositoryOfBatchStep()) {
            scope.branches().setRollbackOnly(AbortCode.VOTE_REFUSED, REASON);
            throw Guards.refuse(scope.transaction(), REASON);
        }
    }
}
