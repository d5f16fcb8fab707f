package dev.concordat.participant.internal.feature.json;

import dev.concordat.participant.internal.support.ClassValues;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Compares a value with the copy that was read from its JSON. The application's classes are compared by their fields, because
 * {@code equals} may be missing or compare only an id. Collections are compared by their elements, whatever their class.
 */
public final class ValueComparison {

    private static final ClassValue<List<Field>> DATA_FIELDS = ClassValues.of(type -> {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, fields::add, ValueComparison::holdsData);
        return fields;
    });

    private static final Set<String> DEFAULTS = Set.of("0", "0.0", "false", "");

    /** The copies that each value equals or is being compared with, so that each pair in a graph is compared once. */
    private final IdentityHashMap<Object, Set<Object>> matched = new IdentityHashMap<>();

    /** Removes the pairs from {@link #matched}, newest first. */
    private final Deque<Runnable> undo = new ArrayDeque<>();

    private ValueComparison() {}

    /** Describes the first difference by its path from {@code name}. It omits the values, which may be personal data. */
    public static Optional<String> difference(String name, @Nullable Object value, @Nullable Object copy) {
        return new ValueComparison().compare(name, value, copy);
    }

    @SuppressWarnings("ReferenceEquality") // Shared constants need no comparison.
    private Optional<String> compare(String path, @Nullable Object value, @Nullable Object copy) {
        if (value == copy) {
            return Optional.empty();
        }
        if (value == null || copy == null) {
            return mismatch(path, copy == null ? "as null" : "with a value instead of null");
        }
        Object original = PersistenceContexts.proxies().unproxy(value);
        if (original instanceof String || original instanceof Number) {
            return compareObjects(path, original, copy);
        }
        Set<Object> copies =
                matched.computeIfAbsent(original, key -> Collections.newSetFromMap(new IdentityHashMap<>(1)));
        if (!copies.add(copy)) {
            return Optional.empty();
        }
        int mark = undo.size();
        undo.push(() -> copies.remove(copy));
        Optional<String> difference =
                compareObjects(path, original, copy).or(() -> compareContainers(path, original, copy));
        // The pairs that matched meanwhile may have relied on this one.
        while (difference.isPresent() && undo.size() > mark) {
            undo.pop().run();
        }
        return difference;
    }

    /** Compares what a collection or map has besides its elements: a sort order, and the fields of a subclass. */
    private Optional<String> compareContainers(String path, Object value, Object copy) {
        if (value instanceof SortedMap<?, ?> map
                && copy instanceof SortedMap<?, ?> other
                && isReordered(map.keySet(), other.keySet())) {
            return mismatch(path, "in another order");
        }
        if (value instanceof SortedSet<?> set && copy instanceof SortedSet<?> other && isReordered(set, other)) {
            return mismatch(path, "in another order");
        }
        return value.getClass() == copy.getClass() && extendsJdkContainer(value)
                ? compareFields(path, value, copy)
                : Optional.empty();
    }

    private boolean isReordered(Set<?> elements, Set<?> copies) {
        return compareOrdered("", elements.toArray(), copies.toArray()).isPresent();
    }

    /** The fields of any other collection class are its storage, which may differ for equal elements. */
    public static boolean extendsJdkContainer(Object value) {
        return (value instanceof Collection || value instanceof Map) && extendsJdkImplementation(value.getClass());
    }

    private static boolean extendsJdkImplementation(Class<?> type) {
        return isJdkClass(type)
                ? type != Object.class && !Modifier.isAbstract(type.getModifiers())
                : extendsJdkImplementation(Objects.requireNonNull(type.getSuperclass()));
    }

    private Optional<String> compareObjects(String path, Object value, Object copy) {
        if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
            return map.keySet().equals(other.keySet())
                    ? firstDifference(
                            map.entrySet().stream(),
                            entry -> compare(path + "[*]", entry.getValue(), other.get(entry.getKey())))
                    : compareUnordered(path, map.entrySet(), other.entrySet());
        }
        if (value instanceof Map.Entry<?, ?> entry && copy instanceof Map.Entry<?, ?> other) {
            return compare(path + ".key", entry.getKey(), other.getKey())
                    .or(() -> compare(path + ".value", entry.getValue(), other.getValue()));
        }
        if (value instanceof Collection<?> elements && copy instanceof Collection<?> other) {
            return copy instanceof Set
                    ? compareUnordered(path, elements, other)
                    : compareOrdered(path, elements.toArray(), other.toArray());
        }
        if (value instanceof Object[] elements && copy instanceof Object[] other) {
            return compareOrdered(path, elements, other);
        }
        if (value instanceof Optional<?> optional && copy instanceof Optional<?> other) {
            return compare(path, optional.orElse(null), other.orElse(null));
        }
        if (value instanceof AtomicReference<?> reference && copy instanceof AtomicReference<?> other) {
            return compare(path, reference.get(), other.get());
        }
        boolean opaque = isJdkClass(value.getClass()) || value instanceof Enum;
        if (opaque && isEqual(value, copy)) {
            return Optional.empty();
        }
        if (value.getClass() != copy.getClass()) {
            return mismatch(
                    path,
                    "as " + copy.getClass().getTypeName() + " instead of "
                            + value.getClass().getTypeName());
        }
        if (opaque) {
            return mismatch(path, DEFAULTS.contains(copy.toString()) ? "as '" + copy + "'" : "with another value");
        }
        return compareFields(path, value, copy);
    }

    private Optional<String> compareFields(String path, Object value, Object copy) {
        return firstDifference(
                DATA_FIELDS.get(value.getClass()).stream(), field -> compareField(path, field, value, copy));
    }

    private Optional<String> compareField(String path, Field field, Object value, Object copy) {
        // A transient field or a stored hash code is a cache, if equals agrees.
        boolean mayBeCache = Modifier.isTransient(field.getModifiers())
                || (ClassUtils.isAssignable(int.class, field.getType())
                        && field.getName().toLowerCase(Locale.ROOT).contains("hash"));
        // The getter derives a missing title from the status.
        boolean mayBeDerived = field.getName().equals("title")
                && field.getDeclaringClass().getName().equals("org.springframework.http.ProblemDetail");
        return (mayBeCache || mayBeDerived) && value.equals(copy)
                ? Optional.empty()
                : compare(
                        path + "." + field.getName(),
                        ReflectionUtils.getField(field, value),
                        ReflectionUtils.getField(field, copy));
    }

    private Optional<String> compareOrdered(String path, @Nullable Object[] elements, @Nullable Object[] copies) {
        return compareSizes(path, elements.length, copies.length)
                .or(() -> firstDifference(
                        IntStream.range(0, elements.length).boxed(),
                        i -> compare(path + "[" + i + "]", elements[i], copies[i])));
    }

    private Optional<String> compareUnordered(String path, Collection<?> elements, Collection<?> copies) {
        Map<@Nullable Object, @Nullable Object> unmatched = new LinkedHashMap<>();
        byFingerprint(copies).forEach(copy -> unmatched.put(copy, copy));
        return compareSizes(path, elements.size(), copies.size())
                .or(() -> firstDifference(
                        byFingerprint(elements), element -> removeMatch(path + "[*]", element, unmatched)));
    }

    /** Puts the elements of equal sets in a similar order, so that one without {@code equals} finds its match early. */
    private static Stream<?> byFingerprint(Collection<?> elements) {
        Map<Integer, List<@Nullable Object>> groups = new TreeMap<>();
        for (Object element : elements) {
            groups.computeIfAbsent(element == null ? 0 : fingerprint(element), key -> new ArrayList<>())
                    .add(element);
        }
        return groups.values().stream().flatMap(List::stream);
    }

    private static int fingerprint(Object value) {
        List<@Nullable Object> simple = new ArrayList<>();
        ReflectionUtils.doWithFields(
                value.getClass(),
                field -> simple.add(field.get(value)),
                field -> holdsData(field) && BeanUtils.isSimpleValueType(field.getType()));
        return simple.hashCode();
    }

    private Optional<String> removeMatch(
            String path, @Nullable Object element, Map<@Nullable Object, @Nullable Object> unmatched) {
        if (unmatched.containsKey(element)) {
            return compare(path, element, unmatched.remove(element));
        }
        Optional<String> difference = mismatch(path, "with another value");
        for (Object candidate : unmatched.keySet()) {
            difference = compare(path, element, candidate);
            if (difference.isEmpty()) {
                unmatched.remove(candidate);
                break;
            }
        }
        return difference;
    }

    private static Optional<String> compareSizes(String path, int size, int copySize) {
        return size == copySize
                ? Optional.empty()
                : mismatch(path, "with " + copySize + " elements instead of " + size);
    }

    private static boolean isEqual(Object value, Object copy) {
        // In this direction, a Date equals the Timestamp that JPA puts in its place.
        if (Objects.deepEquals(copy, value)) {
            return true;
        }
        if (value.getClass() != copy.getClass() || value.getClass().isArray()) {
            return false;
        }
        if (value instanceof Calendar calendar && copy instanceof Calendar other) {
            long time = calendar.getTimeInMillis();
            return time == other.getTimeInMillis()
                    && calendar.getTimeZone().getOffset(time)
                            == other.getTimeZone().getOffset(time);
        }
        // Of the classes without equals, some hold data. The others are locks, formatters and the like.
        boolean isData = value instanceof Number
                || value instanceof CharSequence
                || value instanceof AtomicBoolean
                || value instanceof Pattern;
        return ClassUtils.getMethod(value.getClass(), "equals", Object.class).getDeclaringClass() == Object.class
                && (!isData || value.toString().equals(copy.toString()));
    }

    /** Excludes the fields of bytecode enhancement, and Spring Data's pending domain events. */
    public static boolean holdsData(Field field) {
        return !Modifier.isStatic(field.getModifiers())
                && !field.isSynthetic()
                && !field.getName().startsWith("$")
                && !field.getName().startsWith("_persistence_")
                && !isJdkClass(field.getDeclaringClass())
                && !(Modifier.isTransient(field.getModifiers())
                        && field.getDeclaringClass().getName().startsWith("org.springframework."))
                && field.trySetAccessible();
    }

    /** Whether the class belongs to the JDK, whose fields are not accessible. */
    public static boolean isJdkClass(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
    }

    private static <T extends @Nullable Object> Optional<String> firstDifference(
            Stream<T> parts, Function<T, Optional<String>> comparison) {
        return parts.map(comparison).filter(Optional::isPresent).findFirst().orElse(Optional.empty());
    }

    private static Optional<String> mismatch(String path, String description) {
        return Optional.of(path + " would arrive " + description);
    }
}
