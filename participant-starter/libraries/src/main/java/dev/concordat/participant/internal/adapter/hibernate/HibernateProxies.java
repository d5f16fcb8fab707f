package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.transaction.context.EntityProxies;
import java.util.Arrays;
import java.util.Optional;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.AbstractPersistentCollection;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;

/** Loaded only if Hibernate is on the class path. */
public final class HibernateProxies implements EntityProxies {

    @Override
    public Object unproxy(Object value) {
        return Hibernate.unproxy(value);
    }

    @Override
    public Class<?> classOf(Object value) {
        return Hibernate.getClass(value);
    }

    @Override
    public boolean isLoaded(Object value) {
        return Hibernate.isInitialized(value);
    }

    @Override
    public boolean canStillLoad(Object value) {
        if (!(value instanceof HibernateProxy || value instanceof AbstractPersistentCollection)) {
            return false;
        }
        Object loader = value instanceof HibernateProxy proxy ? proxy.getHibernateLazyInitializer() : value;
        return HibernateMember.SESSION.get(loader) != null
                || Boolean.TRUE.equals(HibernateMember.LOADS_OUTSIDE.get(loader));
    }

    @Override
    public @Nullable Object collectionReference(Object value) {
        return value instanceof PersistentCollection<?> collection && collection.getRole() != null
                ? Arrays.asList(
                        collection.getRole().substring(collection.getRole().lastIndexOf('.') + 1), collection.getKey())
                : null;
    }

    @Override
    public Optional<String> withoutLoading(Runnable work) {
        return LazyLoads.forbid(work);
    }
}
