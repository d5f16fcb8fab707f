package dev.concordat.participant.internal.feature.json;

import dev.concordat.participant.internal.feature.json.ClassChanges.Mappers;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonInspector;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;

/** Converts values to JSON and back, and rejects those that would change on the way, now or after a deployment. Thread-safe. */
public final class ExactJson {

    /** The most characters of JSON that one value may have, without its schema. */
    public static final int MAX_LENGTH = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ExactJson.class);

    /**
     * The application's mapper, and the fallbacks for values that it would change. A stored text begins with as many spaces as its
     * mapper's index, so it is still JSON. The order is part of the stored format. The text ends with its
     * {@link StoredSchema}, which is whitespace too.
     */
    private final List<Mappers> mappers;

    public ExactJson(Supplier<Json> json) {
        Supplier<Json> exact = SingletonSupplier.of(() -> json.get().withExactTimes())::obtain;
        Supplier<Json> complete = SingletonSupplier.of(() -> exact.get().withAllFields())::obtain;
        this.mappers = List.of(Mappers.of(json), Mappers.of(exact), Mappers.of(complete));
    }

    /**
     * Reads a text that {@link #write} returned, possibly for another version of the class.
     *
     * @throws IllegalStateException naming the field, if one was renamed or has changed its type
     */
    public @Nullable Object read(String text, Type type) {
        int index = text.length() - text.stripLeading().length();
        Mappers variants = mappers.get(index);
        Json json = variants.explicit().get();
        BiFunction<Json, @Nullable Object, String> writer =
                (mapper, value) -> mapper.write(value, writtenType(index, type));
        try {
            Object value = json.readNullable(text, type);
            boolean writesBack = writesBack(text, () -> writer.apply(json, value));
            StoredSchema schema = StoredSchema.parse(text);
            if (writesBack && schema == null) {
                return value;
            }
            JsonInspector.Trace trace = variants.inspector().get().trace(text, type);
            Optional<String> change = schema == null ? Optional.empty() : schema.findUnnamedChange(trace);
            if (change.isEmpty() && !(writesBack && StoredSchema.of(text, trace).equals(schema))) {
                change = new ClassChanges(variants, writer, text, type, schema, trace, value).find();
            }
            if (change.isPresent()) {
                throw new IllegalStateException(mismatch(type, change.get()));
            }
            return value;
        } catch (JsonException e) {
            throw new IllegalStateException(mismatch(type, String.valueOf(e.getMessage())), e);
        }
    }

    private static boolean writesBack(String text, Supplier<String> writer) {
        try {
            return writer.get().strip().equals(text.strip());
        } catch (JsonException getterFailed) {
            return false;
        }
    }

    private static String mismatch(Type type, String problem) {
        return "a stored value does not fit this version of " + type.getTypeName() + ": " + problem
                + ". Restore the field or the mapper's setting, or mark a renamed field with @JsonAlias(\"oldName\")";
    }

    private static Type writtenType(int index, Type declared) {
        return index == 0 ? Object.class : declared;
    }

    /**
     * Writes the value with the first mapper that reads it back unchanged.
     *
     * @param name of the value, for messages
     * @param reader where the copy is used, for messages
     * @param rejection creates the exception from a problem, which begins with "cannot be stored", and its cause
     */
    public String write(
            @Nullable Object value,
            Type type,
            String name,
            String reader,
            BiFunction<String, @Nullable Throwable, RuntimeException> rejection) {
        Optional<String> difference = Optional.empty();
        RuntimeException failure = null;
        for (int i = 0; i < mappers.size(); i++) {
            Mappers variants = mappers.get(i);
            for (Supplier<Json> writer : List.of(variants.explicit(), variants.plain())) {
                LimitedWriter out = new LimitedWriter();
                try {
                    Object plain =
                            value == null ? null : PersistenceContexts.proxies().unproxy(value);
                    writer.get().write(plain, writtenType(i, type), out);
                    String text = out.toString();
                    // Stricter than the mapper of read(), which tolerates missing and unknown fields.
                    Json json = variants.plain().get();
                    difference = difference(json, name, value, json.readNullable(text, type));
                    if (difference.isEmpty()) {
                        return " ".repeat(i) + text.strip() + schema(variants, text, type);
                    }
                } catch (RuntimeException e) {
                    if (out.isExceeded()) {
                        throw rejection.apply(
                                "cannot be stored, because it exceeds " + MAX_LENGTH
                                        + " characters of JSON. Store the data in a table and use its id",
                                null);
                    }
                    failure = failure == null ? e : failure;
                }
            }
        }
        if (difference.isPresent()) {
            throw rejection.apply(
                    "cannot be stored as JSON without a change: " + difference.get() + " " + reader
                            + ". Use an id or a record, declare the exact type, or make the class round-trip"
                            + " with @JsonProperty on its fields and @JsonTypeInfo for subclasses",
                    null);
        }
        throw rejection.apply(
                "cannot be stored as JSON and read back as " + type.getTypeName()
                        + ". Use ids, records or other plain values",
                failure);
    }

    private static String schema(Mappers variants, String text, Type type) {
        try {
            return StoredSchema.of(text, variants.inspector().get().trace(text, type))
                    .format();
        } catch (RuntimeException e) {
            LOG.debug(
                    "A value is stored without its schema, because its deserializers cannot be traced, type={}",
                    type,
                    e);
            return "";
        }
    }

    private static Optional<String> difference(Json json, String name, @Nullable Object value, @Nullable Object copy) {
        if (ValueComparison.difference(name, value, copy).isEmpty()) {
            return Optional.empty();
        }
        // Writing has called the original's getters, which may initialize fields lazily.
        json.write(copy);
        return ValueComparison.difference(name, value, copy);
    }
}
