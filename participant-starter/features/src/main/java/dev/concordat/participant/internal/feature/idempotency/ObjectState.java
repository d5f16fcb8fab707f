package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.feature.json.ValueComparison;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.EventObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEvent;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Lists the elements and fields of an object. See {@link Fingerprint} for the formats. */
record ObjectState(Entities entities, boolean firstFormat, Consumer<Class<?>> uncompared) {

    /** The fields of these libraries' collections are their storage, which differs for equal elements. */
    private static final List<String> COLLECTION_LIBRARIES = List.of(
            "com.fasterxml.",
            "com.google.",
            "io.vavr.",
            "it.unimi.",
            "kotlin.",
            "kotlinx.",
            "org.apache.",
            "org.eclipse.",
            "org.hibernate.",
            "org.springframework.",
            "tools.jackson.");

    /** Passes on each part, with its field if it has a stable one. */
    void forEachPart(Object owner, BiConsumer<@Nullable Field, @Nullable Object> parts) {
        elements(owner).forEach(element -> parts.accept(null, element));
        if (firstFormat && isContainer(owner)) {
            return;
        }
        if (!firstFormat && owner instanceof EventObject event) {
            parts.accept(null, unlessService(event.getSource()));
        } else if (!firstFormat) {
            inherited(owner).forEach(part -> parts.accept(null, part));
        }
        ReflectionUtils.doWithFields(owner.getClass(), field -> {
            if (!firstFormat && isCaptured(field)) {
                parts.accept(null, unlessService(field.get(owner)));
            } else if (!Modifier.isTransient(field.getModifiers()) && ValueComparison.holdsData(field)) {
                Object value = field.get(owner);
                if (!isCachedHash(owner, field, value)
                        && (firstFormat
                                || !(field.getDeclaringClass() == ApplicationEvent.class
                                        || isStorage(owner, field, value)))) {
                    parts.accept(field, value != null && entities.isEntity(owner) ? attribute(value) : value);
                }
            }
        });
    }

    private static Collection<?> elements(Object owner) {
        if (owner instanceof Map<?, ?> map) {
            // Some maps reuse one entry for all elements.
            return map.entrySet().stream()
                    .map(entry -> new AbstractMap.SimpleImmutableEntry<Object, Object>(entry))
                    .toList();
        }
        if (owner instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        }
        if (owner instanceof Collection<?> elements) {
            return elements;
        }
        return ObjectUtils.isArray(owner) ? Arrays.asList(ObjectUtils.toObjectArray(owner)) : List.of();
    }

    /** EclipseLink's collections load when they are read. */
    private @Nullable Object attribute(Object value) {
        if (value.getClass().getName().startsWith("org.eclipse.persistence.")) {
            uncompared.accept(value.getClass());
            return null;
        }
        return value;
    }

    /** Returns the state of a JDK class, whose fields are not accessible. */
    @SuppressWarnings("JavaUtilDate") // Applications pass dates.
    private List<@Nullable Object> inherited(Object owner) {
        if (owner instanceof Date date) {
            return Arrays.asList(date.getTime());
        }
        if (owner instanceof Calendar calendar) {
            return Arrays.asList(calendar.getTimeInMillis());
        }
        if (owner instanceof BigDecimal number) {
            return Arrays.asList(new BigDecimal(number.unscaledValue(), number.scale()));
        }
        if (owner instanceof Throwable failure) {
            return Arrays.asList(failure.getMessage(), failure.getCause());
        }
        Class<?> base = owner.getClass();
        while (!ValueComparison.isJdkClass(base)) {
            base = Objects.requireNonNull(base.getSuperclass());
        }
        if (isContainer(owner) || base == Object.class || base == Record.class || base == Number.class) {
            return List.of();
        }
        if (owner instanceof Number number) {
            return Arrays.asList(number.toString(), number.doubleValue());
        }
        uncompared.accept(owner.getClass());
        return List.of();
    }

    /** Whether the field holds a variable or the enclosing instance of a lambda or an inner class. */
    private static boolean isCaptured(Field field) {
        return (field.getDeclaringClass().isHidden() || field.getName().matches("(this|val)\\$.+"))
                && !Modifier.isStatic(field.getModifiers())
                && !ValueComparison.isJdkClass(field.getDeclaringClass())
                && field.trySetAccessible();
    }

    /** The service that publishes an event or encloses a class is not part of the request. */
    private @Nullable Object unlessService(@Nullable Object value) {
        return value != null && entities.isService(value) ? null : value;
    }

    /** {@code hashCode} is called only once the field is set, so it caches nothing. */
    private boolean isCachedHash(Object owner, Field field, @Nullable Object value) {
        return field.getType() == int.class
                && !Modifier.isFinal(field.getModifiers())
                && field.getName().matches("(?i)_?(cached)?hash(code)?")
                && (firstFormat || Objects.equals(value, 0) || Objects.equals(value, owner.hashCode()));
    }

    /** An application's set or map may keep its elements in the order of their insertion. */
    private static boolean isStorage(Object owner, Field field, @Nullable Object value) {
        if (!isContainer(owner) || ValueComparison.extendsJdkContainer(owner)) {
            return false;
        }
        return COLLECTION_LIBRARIES.stream().anyMatch(field.getDeclaringClass().getName()::startsWith)
                || ((owner instanceof Set || owner instanceof Map)
                        && (field.getType().isArray() || size(value) == size(owner)));
    }

    /** Returns the number of elements without reading them. */
    static int elementCount(Object owner) {
        return owner instanceof Object[] array ? array.length : Math.max(0, size(owner));
    }

    private static int size(@Nullable Object value) {
        return value instanceof Map<?, ?> map
                ? map.size()
                : value instanceof Collection<?> elements ? elements.size() : -1;
    }

    static boolean isContainer(Object value) {
        return value instanceof Map
                || value instanceof Map.Entry
                || value instanceof Collection
                || value.getClass().isArray();
    }
}
