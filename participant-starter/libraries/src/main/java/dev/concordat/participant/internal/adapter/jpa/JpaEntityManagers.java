package dev.concordat.participant.internal.adapter.jpa;

import dev.concordat.participant.internal.adapter.hibernate.HibernateSession;
import dev.concordat.participant.internal.adapter.hibernate.LazyLoads;
import dev.concordat.participant.internal.transaction.context.EntityManagers;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceUnitUtil;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.orm.jpa.EntityManagerHolder;

/** Loaded only if JPA is on the class path. */
public final class JpaEntityManagers implements EntityManagers {

    @Override
    public Optional<Suspended> suspend(Object key, @Nullable Object[] arguments) {
        return SuspendedEntityManager.replace(key, arguments);
    }

    @Override
    public void releaseConnection(Object key) {
        SuspendedEntityManager.releaseConnection(key);
    }

    @Override
    public void clear(Object resource) {
        if (resource instanceof EntityManagerHolder holder
                && holder.getEntityManager().isOpen()) {
            holder.getEntityManager().clear();
        }
    }

    @Override
    public boolean hasEntities(Object resource) {
        return HibernateSession.hasEntities(resource);
    }

    @Override
    public boolean isFlushing(Object resource) {
        return HibernateSession.isFlushing(resource);
    }

    @Override
    public boolean manages(Object resource, Object entity) {
        try {
            return resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isOpen()
                    // For the class of another persistence unit, contains would mark the transaction as rollback-only.
                    && holder.getEntityManager().getMetamodel().entity(entity.getClass()) != null
                    && holder.getEntityManager().contains(entity);
        } catch (IllegalArgumentException otherUnit) {
            return false;
        }
    }

    @Override
    public Map<Class<?>, Function<Object, @Nullable Object>> entityTypes(BeanFactory beans) {
        Map<Class<?>, Function<Object, @Nullable Object>> types = new HashMap<>();
        for (EntityManagerFactory factory : beans.getBeanProvider(EntityManagerFactory.class)) {
            PersistenceUnitUtil ids = factory.getPersistenceUnitUtil();
            factory.getMetamodel().getEntities().stream()
                    // Envers maps its audit tables to Map.
                    .filter(entity -> entity.getJavaType() != null && !Map.class.isAssignableFrom(entity.getJavaType()))
                    .forEach(entity -> types.put(entity.getJavaType(), ids::getIdentifier));
            if (PersistenceContexts.HIBERNATE) {
                LazyLoads.register(factory);
            }
        }
        return types;
    }
}
