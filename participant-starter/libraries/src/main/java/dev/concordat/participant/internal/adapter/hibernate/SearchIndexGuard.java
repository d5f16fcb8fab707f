package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.MissedWork;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.metamodel.Attribute;
import jakarta.persistence.metamodel.Bindable;
import jakarta.persistence.metamodel.ManagedType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.spi.AbstractCollectionEvent;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.EventType;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Rejects a branch's change that Hibernate Search would write to its index at the local commit. With {@code outbox-polling}, it
 * inserts a row instead, which follows the outcome.
 */
final class SearchIndexGuard implements Listeners.Advice {

    private static final String SEARCH = "org.hibernate.search.";
    private static final String ANNOTATIONS = SEARCH + "mapper.pojo.mapping.definition.annotation.";
    private static final String STRATEGY = "hibernate.search.coordination.strategy";

    private static final List<EventType<?>> EVENTS = List.of(
            EventType.POST_INSERT,
            EventType.POST_UPDATE,
            EventType.POST_DELETE,
            EventType.POST_COLLECTION_RECREATE,
            EventType.POST_COLLECTION_UPDATE,
            EventType.POST_COLLECTION_REMOVE);

    private final SingletonSupplier<Set<Class<?>>> annotatedTypes;

    private SearchIndexGuard(SessionFactoryImplementor factory) {
        this.annotatedTypes = SingletonSupplier.of(() -> findAnnotatedTypes(factory));
    }

    static void register(SessionFactoryImplementor factory) {
        Object strategy = factory.getProperties().get(STRATEGY);
        if (strategy != null && !strategy.toString().strip().matches("(builtin:|bean:)?none|")) {
            return;
        }
        SearchIndexGuard guard = new SearchIndexGuard(factory);
        EVENTS.forEach(type -> Listeners.wrap(
                factory.getEventEngine().getListenerRegistry(),
                type,
                listener -> listener.getClass().getName().startsWith(SEARCH),
                guard));
    }

    /**
     * The listener registers work for the commit if the entity is part of an index and no filter excludes it. That is not
     * visible if another library, such as Envers, has registered work first. The entity's annotations then decide.
     */
    @Override
    public void onEvent(Object listener, Method method, Object event) {
        if (!(EventSessions.of(event) instanceof EventSource session)
                || LocalTransactions.currentBranch().isEmpty()) {
            ReflectionUtils.invokeMethod(method, listener, event);
            return;
        }
        boolean hadWork = session.getActionQueue().hasBeforeTransactionActions();
        ReflectionUtils.invokeMethod(method, listener, event);
        Object entity = entityOf(event);
        boolean isIndexed = hadWork
                ? annotatedTypes.obtain().stream().anyMatch(type -> type.isInstance(entity))
                : session.getActionQueue().hasBeforeTransactionActions();
        if (isIndexed) {
            session.markForRollbackOnly();
            throw MissedWork.refusal(new IllegalTransactionStateException("The change of "
                    + (entity == null ? "an entity" : Hibernate.getClass(entity).getName())
                    + " is rejected, because Hibernate Search would index it before the global transaction is decided,"
                    + " and an abort would not undo that. Add hibernate-search-mapper-orm-outbox-polling, and set"
                    + " spring.jpa.properties." + STRATEGY + "=outbox-polling"));
        }
    }

    private static @Nullable Object entityOf(Object event) {
        return event instanceof AbstractCollectionEvent collection
                ? collection.getAffectedOwnerOrNull()
                : new BeanWrapperImpl(event).getPropertyValue("entity");
    }

    private static Set<Class<?>> findAnnotatedTypes(EntityManagerFactory factory) {
        Set<Class<?>> types = new HashSet<>();
        for (ManagedType<?> type : factory.getMetamodel().getManagedTypes()) {
            if (type.getJavaType() != null && isAnnotated(type.getJavaType(), "Indexed")) {
                types.add(type.getJavaType());
            }
            for (Attribute<?, ?> attribute : type.getDeclaredAttributes()) {
                if (attribute.getJavaMember() instanceof AnnotatedElement member
                        && isAnnotated(member, "IndexedEmbedded")
                        && attribute instanceof Bindable<?> target) {
                    types.add(target.getBindableJavaType());
                }
            }
        }
        return types;
    }

    private static boolean isAnnotated(AnnotatedElement element, String annotation) {
        return MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.SUPERCLASS)
                .isPresent(ANNOTATIONS + annotation);
    }
}
