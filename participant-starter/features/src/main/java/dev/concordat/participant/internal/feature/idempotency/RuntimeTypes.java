package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.feature.json.ValueComparison;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Derives the type as which a result is read. A wrong guess is harmless, because each result is read back and compared. */
final class RuntimeTypes {

    private static final int MAX_DEPTH = 8;

    private RuntimeTypes() {}

    /** Returns the value's class name, followed for each type parameter by the description that its values share. */
    static List<String> describe(Object value) {
        return classes(value, 0).map(Class::getName).toList();
    }

    private static Stream<Class<?>> classes(@Nullable Object value, int depth) {
        if (value == null || depth > MAX_DEPTH || value.getClass().isHidden()) {
            return Stream.of(Object.class);
        }
        if (value instanceof Optional<?> optional) {
            return container(Optional.class, depth, optional.stream().toList());
        }
        if (value instanceof Map<?, ?> map) {
            return container(containerClass(map, Map.class), depth, map.keySet(), map.values());
        }
        if (value instanceof Collection<?> elements) {
            return container(containerClass(elements, value instanceof Set ? Set.class : List.class), depth, elements);
        }
        Class<?> type = value instanceof Enum<?> constant
                ? constant.getDeclaringClass()
                : PersistenceContexts.proxies().classOf(value);
        return container(
                type,
                depth,
                Stream.of(type.getTypeParameters())
                        .map(variable -> valuesOf(variable, value))
                        .toArray(Collection<?>[]::new));
    }

    /** Returns the contents of the fields whose type is the variable, or a collection of it. */
    private static Collection<?> valuesOf(Type variable, Object owner) {
        List<@Nullable Object> values = new ArrayList<>();
        ReflectionUtils.doWithFields(
                owner.getClass(),
                field -> {
                    if (field.getGenericType().equals(variable)) {
                        values.add(field.get(owner));
                    } else if (field.get(owner) instanceof Collection<?> elements
                            && field.getGenericType() instanceof ParameterizedType generic
                            && List.of(generic.getActualTypeArguments()).contains(variable)) {
                        values.addAll(elements);
                    }
                },
                ValueComparison::holdsData);
        return values;
    }

    /** The caller may have declared any class that it can instantiate. */
    private static Class<?> containerClass(Object value, Class<?> fallback) {
        return ClassUtils.hasConstructor(value.getClass())
                        && !value.getClass().getName().startsWith("org.hibernate.")
                ? value.getClass()
                : fallback;
    }

    private static Stream<Class<?>> container(Class<?> type, int depth, Collection<?>... parts) {
        return Stream.concat(
                Stream.of(type),
                Stream.of(parts).limit(parameterCount(type)).flatMap(part -> commonClasses(part, depth + 1)));
    }

    private static Stream<Class<?>> commonClasses(Collection<?> elements, int depth) {
        List<List<Class<?>>> types = elements.stream()
                .filter(element -> element instanceof String || !ObjectUtils.isEmpty(element))
                .map(element -> classes(element, depth).toList())
                .distinct()
                .limit(2)
                .toList();
        return types.size() == 1 ? types.get(0).stream() : Stream.of(Object.class);
    }

    private static int parameterCount(Class<?> type) {
        int expected = Map.class.isAssignableFrom(type)
                ? 2
                : Collection.class.isAssignableFrom(type) ? 1 : type.getTypeParameters().length;
        return type.getTypeParameters().length == expected ? expected : 0;
    }

    /** Reverses {@link #describe}. */
    static ResolvableType resolve(Iterator<String> names, @Nullable ClassLoader loader) {
        Class<?> type = ClassUtils.resolveClassName(names.next(), loader);
        ResolvableType[] parameters = new ResolvableType[parameterCount(type)];
        Arrays.setAll(parameters, index -> resolve(names, loader));
        return parameters.length == 0
                ? ResolvableType.forClass(type)
                : ResolvableType.forClassWithGenerics(type, parameters);
    }

    /** Replaces type variables and wildcards by their classes, which Jackson cannot find without the bean's class. */
    static Type withoutVariables(ResolvableType type) {
        return withoutVariables(type, 0).getType();
    }

    private static ResolvableType withoutVariables(ResolvableType type, int depth) {
        return type.hasGenerics() && depth < MAX_DEPTH
                ? ResolvableType.forClassWithGenerics(
                        type.toClass(),
                        Stream.of(type.getGenerics())
                                .map(generic -> withoutVariables(generic, depth + 1))
                                .toArray(ResolvableType[]::new))
                : ResolvableType.forClass(type.toClass());
    }
}
