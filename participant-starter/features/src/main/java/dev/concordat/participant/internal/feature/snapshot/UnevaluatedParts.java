package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.spring.annotation.LazyResults;
import dev.concordat.participant.internal.support.ClassValues;
import dev.concordat.participant.internal.support.Supertypes;
import dev.concordat.participant.internal.transaction.context.EntityProxies;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/** Searches the result of a consistent read for a part that would fetch its data later, without evaluating any. */
final class UnevaluatedParts {

    private static final Set<String> LAZY_TYPES = Set.of(
            "java.util.stream.BaseStream",
            "java.util.Iterator",
            "java.util.Spliterator",
            "java.util.Enumeration",
            "java.sql.Statement",
            "java.sql.Connection",
            "jakarta.persistence.Query",
            "kotlin.sequences.Sequence",
            "org.apache.ibatis.cursor.Cursor",
            "org.hibernate.ScrollableResults",
            "org.jooq.Cursor",
            "org.jooq.Query");

    /** Library types whose fields hold the application's data. */
    private static final Set<String> HOLDERS = Set.of(
            "kotlin.Pair",
            "kotlin.Triple",
            "org.springframework.data.domain.Chunk",
            "org.springframework.data.util.Pair",
            "org.springframework.http.HttpEntity");

    /** The fields of their other types lead to configuration and infrastructure. */
    private static final List<String> LIBRARIES = List.of(
            "java.",
            "javax.",
            "jakarta.",
            "jdk.",
            "sun.",
            "com.sun.",
            "kotlin.",
            "com.fasterxml.",
            "com.google.",
            "io.micrometer.",
            "io.netty.",
            "org.apache.",
            "org.eclipse.",
            "org.hibernate.",
            "org.jooq.",
            "org.postgresql.",
            "org.mariadb.",
            "com.mysql.",
            "org.springframework.",
            "tools.jackson.");

    private static final ClassValue<Boolean> IS_LAZY = ClassValues.of(type -> {
        List<String> names = Supertypes.of(type).map(Class::getName).toList();
        boolean adHoc = type.isHidden() || type.isAnonymousClass();
        return LazyResults.isLazy(type)
                || names.stream().anyMatch(LAZY_TYPES::contains)
                || (names.contains("java.sql.ResultSet") && !names.contains("javax.sql.rowset.CachedRowSet"))
                || (adHoc && names.stream().anyMatch(name -> name.endsWith("Supplier")))
                || (adHoc && Iterable.class.isAssignableFrom(type) && !Collection.class.isAssignableFrom(type));
    });

    private static final List<PendingLoads> ORMS =
            ServiceLoader.load(PendingLoads.class, PendingLoads.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();

    private final EntityProxies proxies = PersistenceContexts.proxies();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> pending = new ArrayDeque<>();

    private UnevaluatedParts() {}

    /** Returns a description of the first such part. */
    static Optional<String> find(@Nullable Object result) {
        if (result != null && result.getClass().isHidden()) {
            return Optional.of("a lambda");
        }
        UnevaluatedParts search = new UnevaluatedParts();
        search.add(result);
        while (!search.pending.isEmpty()) {
            Object value = search.pending.remove();
            if (search.visit(value)) {
                return Optional.of("a lazy " + value.getClass().getName());
            }
        }
        return Optional.empty();
    }

    private void add(@Nullable Object value) {
        if (value != null && !BeanUtils.isSimpleValueType(value.getClass()) && seen.add(value)) {
            pending.add(value);
        }
    }

    /** Returns true if the value is unevaluated, and otherwise adds its parts to the search. */
    private boolean visit(Object value) {
        if (!proxies.isLoaded(value)) {
            return proxies.canStillLoad(value);
        }
        if (IS_LAZY.get(value.getClass())
                || ORMS.stream().anyMatch(orm -> orm.hasPendingLoad(value))
                || (value instanceof Future<?> future && !future.isDone())) {
            return true;
        }
        switch (value) {
            case Collection<?> elements -> elements.forEach(this::add);
            case Object[] elements -> Arrays.stream(elements).forEach(this::add);
            case Map<?, ?> map -> map.values().forEach(this::add);
            case Map.Entry<?, ?> entry -> add(entry.getValue());
            case Optional<?> optional -> optional.ifPresent(this::add);
            case AtomicReference<?> reference -> add(reference.get());
            case CompletableFuture<?> future ->
                add(future.exceptionally(failure -> null).toCompletableFuture().join());
            default -> addFields(proxies.unproxy(value));
        }
        return false;
    }

    private void addFields(Object value) {
        ReflectionUtils.doWithFields(
                value.getClass(),
                field -> add(field.get(value)),
                field -> !Modifier.isStatic(field.getModifiers())
                        && !Modifier.isTransient(field.getModifiers())
                        && !field.isSynthetic()
                        && holdsData(field.getDeclaringClass())
                        && field.trySetAccessible());
    }

    private static boolean holdsData(Class<?> type) {
        String name = type.getName();
        return HOLDERS.contains(name)
                || (!name.contains("$$") && LIBRARIES.stream().noneMatch(name::startsWith));
    }
}
