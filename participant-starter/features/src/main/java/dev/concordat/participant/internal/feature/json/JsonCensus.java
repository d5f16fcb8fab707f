package dev.concordat.participant.internal.feature.json;

import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Counts the fields and values of a JSON document, whatever the order of its arrays, because sets are written in any order. Values are
 * counted by their field's name, because an object with an id is written where it first occurs.
 */
final class JsonCensus {

    private static final Pattern ZONED_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+[Z+-].*");

    private enum Structure {
        NULL,
        OBJECT,
        ARRAY
    }

    private final Map<String, Map<String, Integer>> fields = new HashMap<>();
    private final Map<String, Map<Object, Integer>> values = new HashMap<>();

    JsonCensus(@Nullable Object document) {
        add("$", "", document);
    }

    private void add(String path, String name, @Nullable Object value) {
        values.computeIfAbsent(name, key -> new HashMap<>()).merge(token(value), 1, Integer::sum);
        if (value instanceof Map<?, ?> object) {
            object.forEach((field, content) -> {
                fields.computeIfAbsent(path, key -> new LinkedHashMap<>()).merge(field.toString(), 1, Integer::sum);
                add(path + "." + field, field.toString(), content);
            });
        } else if (value instanceof List<?> elements) {
            elements.forEach(element -> add(path + "[*]", name + "[*]", element));
        }
    }

    /** Returns how many of the objects at a path, such as {@code $.lines[*]}, have each field. */
    Map<String, Integer> fieldsAt(String path) {
        return fields.getOrDefault(path, Map.of());
    }

    /** Returns how often each {@link #token} occurs in the fields of this name. */
    Map<Object, Integer> valuesOf(String name) {
        return values.getOrDefault(name, Map.of());
    }

    /** Returns a value without its notation and its parts: 1.50 equals 1.5, and +00:00 equals Z. */
    static Object token(@Nullable Object value) {
        if (value instanceof Number number) {
            return new BigDecimal(number.toString()).stripTrailingZeros();
        }
        if (value instanceof String text && ZONED_TIME.matcher(text).matches()) {
            try {
                return ZonedDateTime.parse(text);
            } catch (DateTimeParseException plainText) {
                return text;
            }
        }
        return value == null
                ? Structure.NULL
                : value instanceof Map ? Structure.OBJECT : value instanceof List ? Structure.ARRAY : value;
    }
}
