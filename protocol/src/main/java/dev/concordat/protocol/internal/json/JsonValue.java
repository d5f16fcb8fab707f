package dev.concordat.protocol.internal.json;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node of a parsed JSON document. Navigation never fails: an absent node, or one of another kind than expected,
 * yields the given default. Immutable.
 */
public final class JsonValue implements Iterable<JsonValue> {

    /** An absent node, which is the same as {@code null} in the document. */
    public static final JsonValue MISSING = new JsonValue(null);

    private final @Nullable Object value;

    JsonValue(@Nullable Object value) {
        this.value = value;
    }

    /** Returns a field of an object. */
    public JsonValue path(String field) {
        return value instanceof Map<?, ?> fields ? new JsonValue(fields.get(field)) : MISSING;
    }

    /** Returns an element of an array. */
    public JsonValue path(int index) {
        return value instanceof List<?> elements && index >= 0 && index < elements.size()
                ? new JsonValue(elements.get(index))
                : MISSING;
    }

    /** Returns whether this is an object with a value other than {@code null} in the field. */
    public boolean hasNonNull(String field) {
        return path(field).value != null;
    }

    /** Returns whether this is a string. */
    public boolean isString() {
        return value instanceof String;
    }

    /** Returns the text of a string, number or boolean. */
    public String asString(String defaultValue) {
        return value instanceof String || value instanceof Number || value instanceof Boolean
                ? value.toString()
                : defaultValue;
    }

    /** Returns an integer that fits into an {@code int}. */
    public int asInt(int defaultValue) {
        return value instanceof Integer number ? number : defaultValue;
    }

    /** Returns an integer that fits into a {@code long}. */
    public long asLong(long defaultValue) {
        return value instanceof Integer || value instanceof Long ? ((Number) value).longValue() : defaultValue;
    }

    /** Returns a boolean. */
    public boolean asBoolean(boolean defaultValue) {
        return value instanceof Boolean flag ? flag : defaultValue;
    }

    /** Returns the elements of an array. */
    public Stream<JsonValue> valueStream() {
        return value instanceof List<?> elements ? elements.stream().map(JsonValue::new) : Stream.empty();
    }

    @Override
    public Iterator<JsonValue> iterator() {
        return valueStream().iterator();
    }

    /** Returns this node as JSON; empty if it is absent. */
    @Override
    public String toString() {
        return value == null ? "" : Json.wire().write(value);
    }
}
