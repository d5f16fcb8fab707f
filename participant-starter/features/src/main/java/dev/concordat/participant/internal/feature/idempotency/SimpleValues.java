package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.feature.json.ValueComparison;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.DoubleBuffer;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.nio.LongBuffer;
import java.nio.ShortBuffer;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.Objects;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Describes the values in a {@link Fingerprint} that have no readable parts. */
final class SimpleValues {

    /** The description of null, and of a value that cannot be compared. */
    static final String ABSENT = "";

    /** Has the same description as the array of those bytes. */
    record HashedBytes(String hash) {}

    private SimpleValues() {}

    /** Returns null if the value consists of elements or fields. */
    static @Nullable String describe(Object value, boolean firstFormat, Consumer<Class<?>> uncompared) {
        if (value instanceof byte[] bytes) {
            return Fingerprint.hash(ByteBuffer.wrap(bytes));
        }
        if (value instanceof HashedBytes bytes) {
            return bytes.hash();
        }
        if (ClassUtils.isPrimitiveArray(value.getClass())) {
            // The same hash as for a list of these elements, without a node for each.
            return Fingerprint.hash(IntStream.range(0, Array.getLength(value))
                    .mapToObj(index ->
                            Objects.requireNonNull(describe(Array.get(value, index), firstFormat, uncompared))));
        }
        if (ObjectState.isContainer(value)) {
            return null;
        }
        if (value instanceof ByteBuffer buffer) {
            return Fingerprint.hash(buffer);
        }
        if (value instanceof Enum<?> constant) {
            return "=" + constant.name();
        }
        if (value instanceof CharSequence) {
            return "'" + value;
        }
        if (!firstFormat && Proxy.isProxyClass(value.getClass())) {
            uncompared.accept(value.getClass().getInterfaces()[0]);
            return ABSENT;
        }
        if (!firstFormat && AopUtils.isCglibProxy(value)) {
            uncompared.accept(ClassUtils.getUserClass(value));
            return ABSENT;
        }
        if (!ValueComparison.isJdkClass(value.getClass()) || (!firstFormat && value instanceof Throwable)) {
            return null;
        }
        String text = firstFormat ? textIfComparable(value) : text(value, uncompared);
        return text == null ? ABSENT : "=" + text;
    }

    private static @Nullable String text(Object value, Consumer<Class<?>> uncompared) {
        // A parser chooses a number's type by its notation, so 2, 2.0 and 2.00 must agree.
        if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return new BigDecimal(number.toString()).stripTrailingZeros().toString();
        }
        if (value instanceof Buffer buffer) {
            return Arrays.toString(remaining(buffer.duplicate()));
        }
        if (value instanceof InetAddress address) {
            return address.getHostAddress();
        }
        if (value instanceof TimeZone zone) {
            return zone.getID();
        }
        if (value instanceof Pattern pattern) {
            return pattern.flags() + "/" + pattern;
        }
        String text = textIfComparable(value);
        // A currency or an atomic number has no equals. A lock is serializable too, but its text shows its identity.
        if (text == null
                && value instanceof Serializable
                && !value.toString().contains(ObjectUtils.getIdentityHexString(value))) {
            return value.toString();
        }
        if (text == null) {
            uncompared.accept(value.getClass());
        }
        return text;
    }

    /** The text of a buffer shows only its bounds. */
    private static Object[] remaining(Buffer buffer) {
        Method next = ClassUtils.getMethod(
                Stream.of(IntBuffer.class, LongBuffer.class, ShortBuffer.class, FloatBuffer.class, DoubleBuffer.class)
                        .filter(type -> type.isInstance(buffer))
                        .findFirst()
                        .orElseThrow(),
                "get",
                new Class<?>[0]);
        return Stream.generate(() -> ReflectionUtils.invokeMethod(next, buffer))
                .limit(buffer.remaining())
                .toArray();
    }

    @SuppressWarnings("JavaUtilDate") // The text of a Date has no milliseconds and depends on the time zone.
    private static @Nullable String textIfComparable(Object value) {
        if (value instanceof BigDecimal number) {
            return number.stripTrailingZeros().toString();
        }
        if (value instanceof Date date) {
            return (date instanceof Timestamp exact ? exact.toInstant() : Instant.ofEpochMilli(date.getTime()))
                    .toString();
        }
        if (value instanceof Calendar calendar) {
            return calendar.toInstant().toString();
        }
        return value instanceof Class
                        || ClassUtils.getMethod(value.getClass(), "equals", Object.class)
                                        .getDeclaringClass()
                                != Object.class
                ? value.toString()
                : null;
    }
}
