package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.internal.context.PersistenceContexts;
import dev.concordat.protocol.internal.json.Json;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** Converts the arguments and the result of a try to JSON and back. Thread-safe. */
final class TccValues {

    /** The most characters that a record stores for the arguments, and for the result. */
    private static final int MAX_LENGTH = 1 << 20;

    /**
     * The application's mapper, and the fallbacks for values that it would change. A stored text begins with as many spaces as its
     * mapper's index, so it is still JSON for an older starter. The order is part of the stored format.
     */
    private final List<Supplier<Json>> mappers;

    TccValues(Supplier<Json> json) {
        Supplier<Json> exact = SingletonSupplier.of(() -> json.get().withExactTimes())::obtain;
        Supplier<Json> complete = SingletonSupplier.of(() -> exact.get().withAllFields())::obtain;
        this.mappers = List.of(json, exact, complete);
    }

    /** Returns the JSON text of each argument, so that each can be read as its declared type. */
    List<String> writeArguments(TccMethod method, @Nullable Object[] arguments) {
        return IntStream.range(0, arguments.length)
                .mapToObj(i -> write(method, i, arguments[i], "argument " + (i + 1)))
                .toList();
    }

    /** Returns null if no handler takes the result. */
    @Nullable
    String writeResult(TccMethod method, @Nullable Object result) {
        return method.storesResult()
                ? checkLength(method, write(method, method.method().getParameterCount(), result, "result"))
                : null;
    }

    @Nullable
    Object[] readArguments(TccMethod method, String stored) {
        String[] texts = StoredArguments.parse(stored).texts().toArray(String[]::new);
        if (texts.length != method.method().getParameterCount()) {
            throw new IllegalStateException(
                    "the record has " + texts.length + " arguments, but this version of the method takes "
                            + method.method().getParameterCount());
        }
        @Nullable Object[] arguments = new Object[texts.length];
        for (int i = 0; i < texts.length; i++) {
            arguments[i] = read(texts[i], method.valueType(i));
        }
        return arguments;
    }

    @Nullable
    Object readResult(TccMethod method, @Nullable String stored) {
        return stored == null
                ? null
                : read(stored, method.valueType(method.method().getParameterCount()));
    }

    private @Nullable Object read(String text, Type type) {
        return mappers.get(text.length() - text.stripLeading().length()).get().readNullable(text, type);
    }

    /** Uses the first mapper that reads the value back unchanged, because a handler must get what the try had. */
    private String write(TccMethod method, int index, @Nullable Object value, String label) {
        Type type = method.valueType(index);
        Optional<String> difference = Optional.empty();
        RuntimeException failure = null;
        for (int i = 0; i < mappers.size(); i++) {
            try {
                Json json = mappers.get(i).get();
                Object plain = PersistenceContexts.HIBERNATE ? Hibernate.unproxy(value) : value;
                String text = i == 0 ? json.write(plain) : json.write(plain, type);
                difference = difference(json, method.valueName(index), value, json.readNullable(text, type));
                if (difference.isEmpty()) {
                    return " ".repeat(i) + text.stripLeading();
                }
            } catch (RuntimeException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (difference.isPresent()) {
            throw new IllegalArgumentException("The " + label + " of the TCC branch '" + method.name()
                    + "' cannot be stored as JSON without a change: " + difference.get()
                    + " at its handlers. Use an id or a record, declare the exact type, or make the class round-trip"
                    + " with @JsonProperty on its fields and @JsonTypeInfo for subclasses");
        }
        throw new IllegalArgumentException(
                "The " + label + " of the TCC branch '" + method.name() + "' cannot be stored as JSON and read back as "
                        + type.getTypeName() + ". Use ids, records or other plain values",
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

    static String checkLength(TccMethod method, String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("The arguments or the result of the TCC branch '" + method.name()
                    + "' exceed " + MAX_LENGTH + " characters of JSON. Store the data in a table and pass its id");
        }
        return text;
    }
}
