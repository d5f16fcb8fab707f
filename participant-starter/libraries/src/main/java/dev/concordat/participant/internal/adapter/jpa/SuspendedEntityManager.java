package dev.concordat.participant.internal.adapter.jpa;

import dev.concordat.participant.internal.adapter.hibernate.ArgumentGraph;
import dev.concordat.participant.internal.adapter.hibernate.EntityValues;
import dev.concordat.participant.internal.adapter.hibernate.HibernateSession;
import dev.concordat.participant.internal.transaction.context.EntityManagers;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A request's persistence context, and the one that is bound in its place. Loaded only if JPA is on the class path. */
record SuspendedEntityManager(
        EntityManagerFactory factory,
        EntityManagerHolder original,
        EntityManagerHolder replacement,
        List<EntityValues> snapshots)
        implements EntityManagers.Suspended {

    /** Returns the context under this resource key, unless it is part of a transaction, in which case Spring suspends it. */
    static @Nullable EntityManagerHolder idleHolder(Object key) {
        return TransactionSynchronizationManager.getResource(key) instanceof EntityManagerHolder holder
                        && !holder.isSynchronizedWithTransaction()
                        && holder.getEntityManager().isOpen()
                ? holder
                : null;
    }

    static Optional<EntityManagers.Suspended> replace(Object key, @Nullable Object[] arguments) {
        EntityManagerHolder original = idleHolder(key);
        if (original == null || !(key instanceof EntityManagerFactory factory)) {
            return Optional.empty();
        }
        HibernateSession session = hibernate(original);
        if (session != null && session.canBeSharedWith(arguments)) {
            return Optional.empty();
        }
        List<EntityValues> snapshots = session == null ? List.of() : session.snapshots(arguments);
        EntityManager opened = factory.createEntityManager();
        EntityManagerHolder replacement =
                session == null ? new EntityManagerHolder(opened) : HibernateSession.holderLike(original, opened);
        if (session != null) {
            session.copyFiltersTo(opened);
            session.releaseConnection();
        }
        TransactionSynchronizationManager.unbindResource(factory);
        TransactionSynchronizationManager.bindResource(factory, replacement);
        return Optional.of(new SuspendedEntityManager(factory, original, replacement, snapshots));
    }

    static void releaseConnection(Object key) {
        EntityManagerHolder holder = idleHolder(key);
        HibernateSession session = holder == null ? null : hibernate(holder);
        if (session != null) {
            session.releaseConnection();
        }
    }

    private static @Nullable HibernateSession hibernate(EntityManagerHolder holder) {
        return PersistenceContexts.HIBERNATE ? HibernateSession.of(holder) : null;
    }

    @Override
    public boolean isOnlyManagerOf(@Nullable Object value) {
        HibernateSession session = hibernate(original);
        return session != null
                && (session.managesExclusively(value, replacement.getEntityManager())
                        || session.managesExclusively(changedEntitiesIn(value), replacement.getEntityManager()));
    }

    private List<Object> changedEntitiesIn(@Nullable Object value) {
        return snapshots.stream()
                .filter(EntityValues::hasChanged)
                .map(EntityValues::entity)
                .filter(ArgumentGraph.objectsOf(value)::contains)
                .toList();
    }

    @Override
    public void resume() {
        if (replacement.isSynchronizedWithTransaction()
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            // A surrounding scope without a transaction, such as SUPPORTS, uses the replacement until it ends.
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    rebind();
                }
            });
        } else {
            rebind();
        }
    }

    private void rebind() {
        TransactionSynchronizationManager.unbindResourceIfPossible(factory);
        TransactionSynchronizationManager.bindResource(factory, original);
        EntityManagerFactoryUtils.closeEntityManager(replacement.getEntityManager());
    }
}
