package dev.concordat.protocol.internal.json;

import java.io.StringWriter;
import java.io.Writer;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/**
 * Reads and writes JSON with Jackson 3 on Spring Boot 4 and with Jackson 2 on Spring Boot 3. Every method throws
 * {@link JsonException} if the text or the value cannot be converted. Thread-safe.
 */
public interface Json {

    /**
     * Returns the mapper for wire records, which the application's configuration does not affect. It omits null
     * fields, ignores unknown ones, and writes times and durations in ISO 8601.
     */
    static Json wire() {
        return JacksonVersion.WIRE;
    }

    /**
     * Returns a mapper for the application's own values: its Jackson mapper bean if it has a unique one, and otherwise
     * a default mapper with the modules on the class path. This initializes the bean, so call it after startup or
     * lazily.
     */
    static Json ofApplication(BeanFactory beans) {
        return JacksonVersion.IS_3 ? Jackson3Json.ofApplication(beans) : Jackson2Json.ofApplication(beans);
    }

    /** Serializes a value. */
    String write(@Nullable Object value);

    /** Serializes a value to a writer. The declared type of a container decides whether its elements get type ids. */
    void write(@Nullable Object value, Type declared, Writer out);

    /** Like {@link #write(Object, Type, Writer)}, but returns the text. */
    default String write(@Nullable Object value, Type declared) {
        StringWriter text = new StringWriter();
        write(value, declared, text);
        return text.toString();
    }

    /** Returns a copy that keeps the offset and zone of times, and the nanoseconds of a {@code Timestamp}. */
    Json withExactTimes();

    /** Returns a copy that includes empty values and fields without a getter, unless they are marked as ignored. */
    Json withAllFields();

    /**
     * Returns a copy for values that outlive a version of their class. It writes null and empty properties, whatever the
     * annotations say, and reads a value that has more or fewer properties than its class.
     */
    Json forChangingClasses();

    /** Returns a copy that calls only those getters that are annotated. */
    Json withoutGetters();

    /** Creates an inspector, which has its own copy of the mapper. */
    JsonInspector inspector();

    /** Serializes a value as UTF-8. */
    default byte[] writeBytes(@Nullable Object value) {
        return write(value).getBytes(StandardCharsets.UTF_8);
    }

    /** Deserializes a value of a possibly generic type; the JSON literal {@code null} yields null. */
    @Nullable
    Object readNullable(byte[] json, Type type);

    /** Deserializes a value of a possibly generic type; the JSON literal {@code null} yields null. */
    default @Nullable Object readNullable(String json, Type type) {
        return readNullable(json.getBytes(StandardCharsets.UTF_8), type);
    }

    /** Deserializes a value, and rejects the JSON literal {@code null}. */
    default <T> T read(byte[] json, Class<T> type) {
        Object value = readNullable(json, type);
        if (value == null) {
            throw new JsonException("Expected a " + type.getSimpleName() + " but found null", null);
        }
        return Objects.requireNonNull(type.cast(value));
    }

    /** Deserializes a value, and rejects the JSON literal {@code null}. */
    default <T> T read(String json, Class<T> type) {
        return read(json.getBytes(StandardCharsets.UTF_8), type);
    }

    /** Parses a document of any shape; blank text yields {@link JsonValue#MISSING}. */
    default JsonValue tree(String json) {
        return json.isBlank() ? JsonValue.MISSING : new JsonValue(readNullable(json, Object.class));
    }
}
