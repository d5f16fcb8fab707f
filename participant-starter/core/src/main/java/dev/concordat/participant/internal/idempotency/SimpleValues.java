package dev.concordat.participant.internal.idempotency;

import dev.concordat.participant.internal.json.ValueComparison;
import java.io.Serializable;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Calendar;
import java.util.Date;
import java.util.TimeZone;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** Describes the values in a {@link Fingerprint} that have no readable parts. */
final class SimpleValues {

    /** The description of null, and of a value that cannot be compared. */
    static final String ABSENT = "";

    private static final Logger LOG = LoggerFactory.getLogger(SimpleValues.class);

    private static final ClassValue<Boolean> WARNED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            LOG.warn(
                    "An argument of a call with an idempotency key cannot be read without side effects, so a reused key is not"
                            + " detected by it. Pass its content or a checksum, or make the field transient, type={}",
                    type.getName());
            return true;
        }
    };

    private SimpleValues() {}

    /** Returns null if the value consists of elements or fields. */
    static @Nullable String describe(Object value, boolean firstFormat) {
        if (value instanceof byte[] bytes) {
            return Fingerprint.hash(ByteBuffer.wrap(bytes));
        }
        if (ValueGraph.isContainer(value)) {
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
            warnOfSkipped(value.getClass().getInterfaces()[0]);
            return ABSENT;
        }
        if (!ValueComparison.isJdkClass(value.getClass())) {
            return null;
        }
        String text = firstFormat ? textIfComparable(value) : text(value);
        return text == null ? ABSENT : "=" + text;
    }

    private static @Nullable String text(Object value) {
        // A parser chooses a number's type by its notation, so 2, 2.0 and 2.00 must agree.
        if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return new BigDecimal(number.toString()).stripTrailingZeros().toString();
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
            warnOfSkipped(value.getClass());
        }
        return text;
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

    /** Logs once per class. */
    static void warnOfSkipped(Class<?> type) {
        var unused = WARNED.get(type);
    }
}
