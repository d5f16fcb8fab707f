package dev.concordat.participant.internal.adapter.hibernate;

import jakarta.persistence.EntityManager;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Filter;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.binder.internal.TenantIdBinder;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.internal.FilterImpl;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.util.ClassUtils;

/** The operations on a request's persistence context that JPA lacks. Loaded only if Hibernate is on the class path. */
public record HibernateSession(SessionImplementor session) {

    /** Returns null for another JPA provider. */
    public static @Nullable HibernateSession of(EntityManagerHolder holder) {
        return holder.getEntityManager().getDelegate() instanceof SessionImplementor session
                ? new HibernateSession(session)
                : null;
    }

    /** Whether the resource is an open Hibernate context that is not empty. */
    public static boolean hasEntities(Object resource) {
        HibernateSession open = ifOpen(resource);
        return open != null && open.session.getStatistics().getEntityCount() > 0;
    }

    /** Whether the resource is a Hibernate context that is sending the changes of its entities. */
    public static boolean isFlushing(Object resource) {
        HibernateSession open = ifOpen(resource);
        return open != null && open.session.getPersistenceContext().isFlushing();
    }

    private static @Nullable HibernateSession ifOpen(Object resource) {
        return resource instanceof EntityManagerHolder holder
                        && holder.getEntityManager().isOpen()
                ? of(holder)
                : null;
    }

    /** Uses reflection, because plain Hibernate's {@code SessionHolder} is in different packages in Spring 6 and 7. */
    public static EntityManagerHolder holderLike(EntityManagerHolder original, EntityManager opened) {
        Constructor<? extends EntityManagerHolder> constructor =
                ClassUtils.getConstructorIfAvailable(original.getClass(), Session.class);
        return constructor == null
                ? new EntityManagerHolder(opened)
                : BeanUtils.instantiateClass(constructor, opened.unwrap(Session.class));
    }

    public static void whenClosed(EntityManager entities, Runnable action) {
        entities.unwrap(Session.class).addEventListeners(new SessionEventListener() {
            private static final long serialVersionUID = 1L;

            @Override
            public void end() {
                action.run();
            }
        });
    }

    /** Whether it manages an entity in the arguments, belongs to the current tenant and has nothing to flush. */
    public boolean canBeSharedWith(@Nullable Object[] arguments) {
        CurrentTenantIdentifierResolver<Object> tenants = session.getFactory().getCurrentTenantIdentifierResolver();
        return objectsOf(arguments).flatMap(this::entities).findAny().isPresent()
                && (tenants == null
                        || Objects.equals(tenants.resolveCurrentTenantIdentifier(), session.getTenantIdentifierValue()))
                && Stream.of(session.getPersistenceContext().reentrantSafeEntityEntries())
                        .noneMatch(each -> hasNewAssociation(each.getKey(), each.getValue()))
                && !session.isDirty();
    }

    /** Hibernate's dirty check ignores the inverse side of an association, although a flush cascades along it. */
    @SuppressWarnings("ReferenceEquality") // equals would load lazy associations.
    private static boolean hasNewAssociation(Object entity, EntityEntry entry) {
        Object[] loaded = entry.getLoadedState();
        Object[] current = entry.getPersister().getValues(entity);
        Type[] types = entry.getPersister().getPropertyTypes();
        return loaded != null
                && IntStream.range(0, types.length)
                        .anyMatch(i -> types[i].isAssociationType() && loaded[i] != current[i]);
    }

    /** Whether it manages an entity in the value of which the other context has no copy. */
    public boolean managesExclusively(@Nullable Object value, EntityManager other) {
        return entities(value)
                .anyMatch(key -> !other.unwrap(SessionImplementor.class)
                        .getPersistenceContext()
                        .containsEntity(key));
    }

    /** Returns the property values of each loaded entity in the arguments that it manages. */
    public List<EntityValues> snapshots(@Nullable Object[] arguments) {
        return objectsOf(arguments)
                .flatMap(each -> Stream.ofNullable(
                                session.getPersistenceContext().getEntry(each))
                        .map(entry -> new EntityValues(each, entry.getPersister())))
                .toList();
    }

    private static Stream<Object> objectsOf(@Nullable Object[] arguments) {
        return Arrays.stream(arguments).flatMap(argument -> ArgumentGraph.objectsOf(argument).stream());
    }

    private Stream<EntityKey> entities(@Nullable Object value) {
        LazyInitializer proxy = HibernateProxy.extractLazyInitializer(value);
        if (proxy != null && session.equals(proxy.getSession())) {
            return Stream.of(session.generateEntityKey(
                    proxy.getInternalIdentifier(),
                    session.getFactory().getMappingMetamodel().getEntityDescriptor(proxy.getEntityName())));
        }
        if (value == null || !Hibernate.isInitialized(value)) {
            return Stream.empty();
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream().flatMap(this::entities);
        }
        if (value instanceof Object[] elements) {
            return entities(Arrays.asList(elements));
        }
        return Stream.ofNullable(session.getPersistenceContext().getEntry(value))
                .map(EntityEntry::getEntityKey);
    }

    /** Applications enable filters once per request, for example to restrict it to one customer's rows. */
    public void copyFiltersTo(EntityManager other) {
        for (String name : session.getLoadQueryInfluencers().getEnabledFilterNames()) {
            if (!name.equals(TenantIdBinder.FILTER_NAME)
                    && session.getEnabledFilter(name) instanceof FilterImpl filter) {
                Filter copy = other.unwrap(Session.class).enableFilter(name);
                filter.getParameters().forEach((parameter, value) -> {
                    if (value instanceof Collection<?> values) {
                        copy.setParameterList(parameter, values);
                    } else {
                        copy.setParameter(parameter, value);
                    }
                });
            }
        }
    }

    /** Otherwise each request would hold one connection while it waits for a second, and enough requests would exhaust the pool. */
    public void releaseConnection() {
        LogicalConnectionImplementor connection = session.getJdbcCoordinator().getLogicalConnection();
        if (connection.isPhysicallyConnected()
                && !session.isTransactionInProgress()
                && !connection.getResourceRegistry().hasRegisteredResources()) {
            connection.manualDisconnect();
        }
    }
}
