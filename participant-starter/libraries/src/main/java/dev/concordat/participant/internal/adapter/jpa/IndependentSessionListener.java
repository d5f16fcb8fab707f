package dev.concordat.participant.internal.adapter.jpa;

import dev.concordat.participant.internal.adapter.hibernate.HibernateSession;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.context.RequiresNew;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives the transactions of {@code IndependentPackages} a Hibernate session of their own. No advice surrounds them, so {@link
 * PersistenceContexts} cannot be used. Add it to a transaction manager after {@link LocalTransactions}.
 */
public final class IndependentSessionListener implements TransactionExecutionListener {

    private final ResourceTransactionManager manager;
    private final Map<TransactionExecution, EntityManagerHolder> suspendedHolders = new ConcurrentHashMap<>();

    public IndependentSessionListener(ResourceTransactionManager manager) {
        this.manager = manager;
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        EntityManagerHolder original =
                needsOwnSession() ? SuspendedEntityManager.idleHolder(manager.getResourceFactory()) : null;
        HibernateSession session = original == null ? null : HibernateSession.of(original);
        if (original != null && session != null) {
            session.releaseConnection();
            // The manager has looked the holder up already. It opens a new session if the holder is marked as in use.
            original.setSynchronizedWithTransaction(true);
            TransactionSynchronizationManager.unbindResource(manager.getResourceFactory());
            suspendedHolders.put(transaction, original);
        }
    }

    /** The advice of a try, or of an independent {@code REQUIRES_NEW} method, has chosen the session already. */
    private static boolean needsOwnSession() {
        BranchScope scope = BranchScope.current().orElse(null);
        return scope != null
                && !(RequiresNew.isRequestedIn(scope) && RequiresNew.isIndependentIn(scope))
                && LocalTransactions.innermost()
                        .filter(local -> local.isIndependent() && !local.isTccTry())
                        .isPresent();
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        EntityManagerHolder original = suspendedHolders.remove(transaction);
        if (original == null) {
            return;
        }
        original.setSynchronizedWithTransaction(false);
        Object factory = manager.getResourceFactory();
        if (TransactionSynchronizationManager.getResource(factory) instanceof EntityManagerHolder opened) {
            // Spring unbinds the new session after its last callback, and then closes it.
            HibernateSession.whenClosed(
                    opened.getEntityManager(), () -> TransactionSynchronizationManager.bindResource(factory, original));
            Objects.requireNonNull(HibernateSession.of(original)).copyFiltersTo(opened.getEntityManager());
        } else {
            TransactionSynchronizationManager.bindResource(factory, original);
        }
    }
}
