package dev.concordat.participant.internal.idempotency;

import dev.concordat.participant.internal.json.ValueComparison;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Hashes arguments by their data, equally in every process. It reads fields, because JSON omits write-only properties
 * and lists sets in any order. The hashes are stored, so they must not change between releases.
 */
final class Fingerprint {

    private static final String ABSENT = "";
    private static final int MAX_DEPTH = 100;
    private static final int MAX_VALUES = 5_000_000;

    /** The objects from the argument to the current value, with their depths. */
    private final IdentityHashMap<Object, Integer> path = new IdentityHashMap<>();

    private int visited;

    private Fingerprint() {}

    static String of(List<@Nullable Object> arguments) {
        return new Fingerprint().describe(arguments);
    }

    /** Returns the SHA-256 hash of the parts and their lengths. */
    static String hash(Stream<String> parts) {
        MessageDigest digest = sha256();
        parts.forEachOrdered(part -> {
            ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * part.length());
            bytes.putInt(part.length()).asCharBuffer().put(part);
            digest.update(bytes.rewind());
        });
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }

    private String describe(@Nullable Object argument) {
        Object value = Payloads.of(argument);
        if (value == null) {
            return ABSENT;
        }
        if (++visited > MAX_VALUES || path.size() > MAX_DEPTH) {
            throw new IllegalArgumentException(
                    "The arguments of a call with an idempotency key are too large or too deeply nested to compare, at a "
                            + value.getClass().getName() + ". Pass ids, records or other plain values");
        }
        Integer ancestor = path.putIfAbsent(value, path.size());
        if (ancestor != null) {
            return "^" + ancestor;
        }
        String description = describeContent(value);
        path.remove(value);
        return description;
    }

    private String describeContent(Object value) {
        if (value instanceof Map<?, ?> map) {
            return hash(map.entrySet().stream().map(this::describe).sorted());
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return hash(Stream.of(describe(entry.getKey()), describe(entry.getValue())));
        }
        if (value instanceof Collection<?> elements) {
            Stream<String> parts = elements.stream().map(this::describe);
            return hash(value instanceof Set ? parts.sorted() : parts);
        }
        if (value instanceof ByteBuffer buffer) {
            MessageDigest digest = sha256();
            digest.update(buffer.duplicate());
            return HexFormat.of().formatHex(digest.digest());
        }
        if (value.getClass().isArray()) {
            return describeContent(
                    value instanceof byte[] bytes
                            ? ByteBuffer.wrap(bytes)
                            : Arrays.asList(ObjectUtils.toObjectArray(value)));
        }
        if (value instanceof Enum<?> constant) {
            return "=" + constant.name();
        }
        if (value instanceof CharSequence) {
            return "'" + value;
        }
        return ValueComparison.isJdkClass(value.getClass()) ? describeJdkValue(value) : describeFields(value);
    }

    /** A JDK class without {@code equals}, such as a stream or a latch, is not a value. */
    @SuppressWarnings("JavaUtilDate") // The text of a Date has no milliseconds and depends on the time zone.
    private static String describeJdkValue(Object value) {
        if (value instanceof BigDecimal number) {
            return "=" + number.stripTrailingZeros();
        }
        if (value instanceof Date date) {
            return "=" + (date instanceof Timestamp exact ? exact.toInstant() : Instant.ofEpochMilli(date.getTime()));
        }
        if (value instanceof Calendar calendar) {
            return "=" + calendar.toInstant();
        }
        return value instanceof Class
                        || ClassUtils.getMethod(value.getClass(), "equals", Object.class)
                                        .getDeclaringClass()
                                != Object.class
                ? "=" + value
                : ABSENT;
    }

    /** Omits null fields, so that a class can get a new optional field while its keys are retained. */
    private String describeFields(Object value) {
        List<String> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                value.getClass(),
                field -> {
                    String description = describe(field.get(value));
                    if (!description.equals(ABSENT)) {
                        fields.add(field.getName() + ":" + description);
                    }
                },
                field -> !isCache(field) && ValueComparison.holdsData(field));
        return hash(Stream.concat(
                Stream.of(value.getClass().getSimpleName()), fields.stream().sorted()));
    }

    private static boolean isCache(Field field) {
        return Modifier.isTransient(field.getModifiers())
                || (field.getType() == int.class
                        && !Modifier.isFinal(field.getModifiers())
                        && field.getName().matches("(?i)_?(cached)?hash(code)?"));
    }
}
