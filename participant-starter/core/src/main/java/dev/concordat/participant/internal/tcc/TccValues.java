package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.internal.context.PersistenceContexts;
import dev.concordat.protocol.internal.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;

/** Converts the arguments and the result of a try to JSON and back. Thread-safe. */
final class TccValues {

    /** The most characters that a record stores for the arguments, and for the result. */
    private static final int MAX_LENGTH = 1 << 20;

    private final Supplier<Json> json;

    TccValues(Supplier<Json> json) {
        this.json = json;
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
                ? limited(method, write(method, method.method().getParameterCount(), result, "result"))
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
            arguments[i] = json.get().readNullable(texts[i], method.valueType(i));
        }
        return arguments;
    }

    @Nullable
    Object readResult(TccMethod method, @Nullable String stored) {
        return stored == null
                ? null
                : json.get()
                        .readNullable(stored, method.valueType(method.method().getParameterCount()));
    }

    /** Reads the value back, because a handler must get what the try had. */
    private String write(TccMethod method, int index, @Nullable Object value, String what) {
        String text;
        Optional<String> difference;
        try {
            text = json.get().write(PersistenceContexts.HIBERNATE ? Hibernate.unproxy(value) : value);
            Object copy = json.get().readNullable(text, method.valueType(index));
            difference = ValueComparison.difference(method.valueName(index), value, copy);
            if (difference.isPresent()) {
                // Writing has called the original's getters, which may initialize fields lazily.
                json.get().write(copy);
                difference = ValueComparison.difference(method.valueName(index), value, copy);
            }
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "The " + what + " of the TCC branch '" + method.name()
                            + "' cannot be stored as JSON and read back as "
                            + method.valueType(index).getTypeName() + ". Use ids, records or other plain values",
                    e);
        }
        if (difference.isPresent()) {
            throw new IllegalArgumentException("The " + what + " of the TCC branch '" + method.name()
                    + "' cannot be stored as JSON without a change: " + difference.get()
                    + " at its handlers. Use an id or a record, declare the exact type, or make the class round-trip"
                    + " with @JsonProperty on its fields and @JsonTypeInfo for subclasses");
        }
        return text;
    }

    static String limited(TccMethod method, String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("The arguments or the result of the TCC branch '" + method.name()
                    + "' exceed " + MAX_LENGTH + " characters of JSON. Store the data in a table and pass its id");
        }
        return text;
    }
}
