package dev.concordat.coordinator.web.request;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads the fields of one JSON object in a request, each as exactly one type. Values are never coerced, null counts as
 * absent, and {@link #readStrictly} rejects fields that were not read. Not thread-safe.
 */
public final class JsonFields {

    private final JsonNode object;
    private final String path;
    private final Set<String> readFields = new HashSet<>();

    private JsonFields(JsonNode object, String path) {
        this.object = object;
        this.path = path;
    }

    public static JsonFields of(JsonNode body) {
        if (!body.isObject()) {
            throw Problem.INVALID_REQUEST.because("The body must be a JSON object, such as {}.");
        }
        return new JsonFields(body, "");
    }

    public String text(String field, int maxLength) {
        return required(field, optionalText(field, maxLength));
    }

    public @Nullable String optionalText(String field, int maxLength) {
        String value = optionalRawText(field);
        return value == null ? null : parse(field, value, text -> Texts.validate(text, maxLength));
    }

    /** A free-text reason, which is never rejected for its content or length; see {@link Texts#sanitizeReason}. */
    public @Nullable String optionalReason(String field) {
        String value = optionalRawText(field);
        return value == null ? null : Texts.sanitizeReason(value);
    }

    /** Reads a string of any content, for a reader that validates it separately. */
    public String rawText(String field) {
        return required(field, optionalRawText(field));
    }

    public @Nullable String optionalRawText(String field) {
        JsonNode value = find(field, JsonNode::isString, "must be a string");
        return value == null ? null : value.stringValue();
    }

    /** Reads and parses a string. {@code parser} reports errors with an {@link IllegalArgumentException}. */
    public <T> T value(String field, Function<String, T> parser) {
        return required(field, optionalValue(field, parser));
    }

    public <T> @Nullable T optionalValue(String field, Function<String, T> parser) {
        String text = optionalText(field, Texts.MAX_VALUE);
        return text == null ? null : parse(field, text, parser);
    }

    public @Nullable Duration optionalDuration(String field, Duration max) {
        return optionalValue(field, text -> Durations.parse(text, max));
    }

    /** Reads a whole number from 0 to below {@code size}. */
    public int index(String field, int size) {
        JsonNode value = required(field, find(field));
        if (!value.isInt() || value.intValue() < 0 || value.intValue() >= size) {
            throw invalid(field, "must be a whole number from 0 to " + (size - 1));
        }
        return value.intValue();
    }

    public @Nullable Integer optionalIndex(String field, int size) {
        return find(field) == null ? null : index(field, size);
    }

    public @Nullable Long optionalPositive(String field) {
        JsonNode value = find(
                field,
                node -> node.isIntegralNumber() && node.canConvertToLong() && node.longValue() >= 1,
                "must be a positive whole number");
        return value == null ? null : value.longValue();
    }

    /** Reads an array of strings, and parses each as {@link #value} does. */
    public <T> List<T> values(String field, Function<String, T> parser) {
        JsonNode value = required(field, find(field, JsonNode::isArray, "must be an array of strings"));
        List<T> items = new ArrayList<>();
        for (JsonNode item : value) {
            String itemField = field + "[" + items.size() + "]";
            if (!item.isString()) {
                throw invalid(itemField, "must be a string");
            }
            items.add(parse(itemField, item.stringValue(), parser));
        }
        return items;
    }

    public @Nullable Boolean optionalFlag(String field) {
        JsonNode value = find(field, JsonNode::isBoolean, "must be true or false");
        return value == null ? null : value.booleanValue();
    }

    public <T> List<T> list(String field, Function<JsonFields, T> reader) {
        return required(field, optionalList(field, reader));
    }

    public <T> @Nullable List<T> optionalList(String field, Function<JsonFields, T> reader) {
        JsonNode value = find(field, JsonNode::isArray, "must be an array");
        if (value == null) {
            return null;
        }
        List<T> items = new ArrayList<>();
        for (JsonNode item : value) {
            String itemPath = path + field + "[" + items.size() + "]";
            if (!item.isObject()) {
                throw Problem.INVALID_REQUEST.because(itemPath + " must be an object.");
            }
            items.add(new JsonFields(item, itemPath + ".").readStrictly(reader));
        }
        return items;
    }

    /** Returns the reader's result, and rejects the request if it has a field that the reader did not read. */
    public <T> T readStrictly(Function<JsonFields, T> reader) {
        T result = reader.apply(this);
        for (String name : object.propertyNames()) {
            if (!readFields.contains(name)) {
                throw invalid(Texts.quote(name), "is not known here; leave it out");
            }
        }
        return result;
    }

    public <T> @Nullable T optionalObject(String field, Function<JsonFields, T> reader) {
        return find(field) == null ? null : object(field, reader);
    }

    /** Reads a required object. */
    public <T> T object(String field, Function<JsonFields, T> reader) {
        JsonNode value = required(field, find(field, JsonNode::isObject, "must be an object"));
        return new JsonFields(value, path + field + ".").readStrictly(reader);
    }

    private @Nullable JsonNode find(String field) {
        readFields.add(field);
        JsonNode value = object.get(field);
        return value == null || value.isNull() ? null : value;
    }

    private @Nullable JsonNode find(String field, Predicate<JsonNode> isValid, String problem) {
        JsonNode value = find(field);
        if (value != null && !isValid.test(value)) {
            throw invalid(field, problem);
        }
        return value;
    }

    private <T> T required(String field, @Nullable T value) {
        if (value == null) {
            throw invalid(field, "is missing");
        }
        return value;
    }

    private <T> T parse(String field, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException malformed) {
            throw invalid(field, "is not usable: " + malformed.getMessage());
        }
    }

    private ProblemException invalid(String field, String problem) {
        return Problem.INVALID_REQUEST.because(path + field + " " + problem + ".");
    }
}
