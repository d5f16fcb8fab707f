package dev.concordat.participant.internal.transaction.context;

import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Records a local rollback before the application's synchronizations receive it. An execution listener would miss the
 * rollback that follows a failed flush or {@code beforeCommit}.
 */
final class RollbackObserver implements TransactionSynchronization {

    private boolean rolledBack;

    boolean hasRolledBack() {
        return rolledBack;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCompletion(int status) {
        rolledBack = status == STATUS_ROLLED_BACK;
    }
}
