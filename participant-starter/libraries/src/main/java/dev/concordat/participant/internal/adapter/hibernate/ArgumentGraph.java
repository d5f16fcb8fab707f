package dev.concordat.participant.internal.adapter.hibernate;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.hibernate.Hibernate;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the objects that an argument holds, such as the entities in a command. Loaded only if Hibernate is on the class path. */
public final class ArgumentGraph {

    /** Keeps the search short if an argument refers to a bean. */
    private static final int MAX_DEPTH = 4;

    private static final List<String> FRAMEWORKS =
            List.of("java.", "jdk.", "jakarta.", "org.apache.", "org.hibernate.", "org.springframework.");

    private ArgumentGraph() {}

    /** Returns the value and the objects that it refers to, without loading lazy associations. */
    public static Set<Object> objectsOf(@Nullable Object value) {
        Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> level = new ArrayList<>();
        level.add(value);
        for (int depth = 0; depth <= MAX_DEPTH; depth++) {
            List<@Nullable Object> next = new ArrayList<>();
            for (Object each : level) {
                if (each != null
                        && !BeanUtils.isSimpleValueType(each.getClass())
                        && found.add(each)
                        && depth < MAX_DEPTH
                        && Hibernate.isInitialized(each)) {
                    addParts(each, next);
                }
            }
            level = next;
        }
        return found;
    }

    private static void addParts(Object value, List<@Nullable Object> parts) {
        if (value instanceof HibernateProxy) {
            parts.add(Hibernate.unproxy(value));
        } else if (value instanceof Collection<?> elements) {
            parts.addAll(elements);
        } else if (value instanceof Object[] elements) {
            parts.addAll(Arrays.asList(elements));
        } else if (value instanceof Map<?, ?> map) {
            parts.addAll(map.keySet());
            parts.addAll(map.values());
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(parts::add);
        } else if (isData(value.getClass())) {
            ReflectionUtils.doWithFields(
                    value.getClass(),
                    field -> parts.add(field.get(value)),
                    field -> !Modifier.isStatic(field.getModifiers())
                            && !Modifier.isTransient(field.getModifiers())
                            && !field.isSynthetic()
                            && isData(field.getDeclaringClass())
                            && field.trySetAccessible());
        }
    }

    /** Lambdas, proxies and the objects of frameworks lead to state that other threads change. */
    private static boolean isData(Class<?> type) {
        return !type.getName().contains("$$") && FRAMEWORKS.stream().noneMatch(type.getName()::startsWith);
    }
}
