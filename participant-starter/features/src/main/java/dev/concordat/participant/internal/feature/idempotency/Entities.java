package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.feature.json.ValueComparison;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Identifies the objects that JPA or Spring manages, and keeps lazy associations from loading. Thread-safe. */
final class Entities {

    /** For each entity class, what reads the id of an entity or of its proxy without loading it. */
    private final SingletonSupplier<Map<Class<?>, Function<Object, @Nullable Object>>> types;

    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, String[]> beanNames = new ConcurrentHashMap<>();

    Entities(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.types = SingletonSupplier.of(() -> PersistenceContexts.entityTypes(beans));
    }

    boolean isEntity(Object value) {
        return rootType(value) != null;
    }

    /** Whether an entity's fields may hold the caller's data, because it is neither a proxy nor in a persistence context of this thread. */
    boolean isUnmanaged(Object entity) {
        return types.obtain().containsKey(entity.getClass()) && !PersistenceContexts.manages(entity);
    }

    /** Returns the name of the singleton bean that is or proxies the value; otherwise null. */
    @SuppressWarnings("ReferenceEquality") // A value may equal a bean.
    @Nullable
    String beanName(Object value) {
        for (String name : namesForType(value)) {
            Object bean = beans.getSingleton(name);
            if (bean == value || (bean != null && AopProxyUtils.getSingletonTarget(bean) == value)) {
                return name;
            }
        }
        return null;
    }

    /** Whether the value is a singleton bean, or has the class of a bean with a scope such as a request. */
    boolean isService(Object value) {
        return beanName(value) != null
                || Stream.of(namesForType(value))
                        .anyMatch(name -> !beans.isSingleton(name) && !beans.isPrototype(name));
    }

    /** A string, a list or a constant is a value, even if it is a bean. */
    private String[] namesForType(Object value) {
        return beanNames.computeIfAbsent(
                value.getClass(),
                type -> ValueComparison.isJdkClass(type) || value instanceof Enum
                        ? new String[0]
                        : beans.getBeanNamesForType(type, true, false));
    }

    /** Returns what identifies an entity that has an id, or an entity's collection; otherwise null. */
    @Nullable
    Object reference(Object value) {
        Class<?> type = rootType(value);
        if (type == null) {
            return PersistenceContexts.proxies().collectionReference(value);
        }
        Object id = types.obtain().getOrDefault(type, entity -> null).apply(value);
        // A generated id of a primitive type is 0 until the entity is persisted.
        return id == null || id.equals(0L) || id.equals(0) ? null : List.of(type.getSimpleName(), id);
    }

    /** A proxy has the declared class of its association, which may be a superclass of the entity's. */
    private @Nullable Class<?> rootType(Object value) {
        Class<?> root = null;
        for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
            root = types.obtain().containsKey(type) ? type : root;
        }
        return root;
    }

    /** Runs the work until it would load an association, and returns that association's name. */
    Optional<String> withoutLoading(Runnable work) {
        if (types.obtain().isEmpty()) {
            work.run();
            return Optional.empty();
        }
        return PersistenceContexts.proxies().withoutLoading(work);
    }
}
