package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.EarlyCallbacks;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/** Passes the synchronizations of each local commit to the {@link ScopeCallbacks}, even if it has opened no branch. */
public final class LocalCommitPostProcessor implements BeanPostProcessor {

    private final Supplier<CallbackAdmission> admission;

    public LocalCommitPostProcessor(Supplier<CallbackAdmission> admission) {
        this.admission = admission;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            manager.addListener(new TransactionExecutionListener() {
                @Override
                public void beforeCommit(TransactionExecution transaction) {
                    if (transaction.isNewTransaction() && !transaction.isNested()) {
                        BranchScope.current().ifPresent(scope -> admission.get().requireRoomForLocalCommit(scope));
                        ScopeCallbacks.takeOverSynchronizations();
                        EarlyCallbacks.rejectAfterCommit();
                    }
                }
            });
        }
        return bean;
    }
}
