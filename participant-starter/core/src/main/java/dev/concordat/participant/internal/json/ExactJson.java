package dev.concordat.participant.internal.json;

import dev.concordat.participant.internal.context.PersistenceContexts;
import dev.concordat.protocol.internal.json.Json;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** Converts values to JSON, and rejects those that would not be read back unchanged. Thread-safe. */
public final class ExactJson {

    /**
     * The application's mapper, and the fallbacks for values that it would change. A stored text begins with as many spaces as its
     * mapper's index, so it is still JSON for an older starter. The order is part of the stored format.
     */
    private final List<Supplier<Json>> mappers;

    public ExactJson(Supplier<Json> json) {
        Supplier<Json> exact = SingletonSupplier.of(() -> json.get().withExactTimes())::obtain;
        Supplier<Json> complete = SingletonSupplier.of(() -> exact.get().withAllFields())::obtain;
        this.mappers = List.of(json, exact, complete);
    }

    /** Reads a text that {@link #write} returned. */
    public @Nullable Object read(String text, Type type) {
        return mappers.get(text.length() - text.stripLeading().length()).get().readNullable(text, type);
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
            try {
                Json json = mappers.get(i).get();
                Object plain = PersistenceContexts.HIBERNATE ? Hibernate.unproxy(value) : value;
                String text = i == 0 ? json.write(plain) : json.write(plain, type);
                difference = difference(json, name, value, json.readNullable(text, type));
                if (difference.isEmpty()) {
                    return " ".repeat(i) + text.stripLeading();
                }
            } catch (RuntimeException e) {
                failure = failure == null ? e : failure;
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

    private static Optional<String> difference(Json json, String name, @Nullable Object value, @Nullable Object copy) {
        if (ValueComparison.difference(name, value, copy).isEmpty()) {
            return Optional.empty();
        }
        // Writing has called the original's getters, which may initialize fields lazily.
        json.write(copy);
        return ValueComparison.difference(name, value, copy);
    }
}
