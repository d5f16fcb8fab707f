package dev.concordat.participant.internal.tcc;

import dev.concordat.protocol.internal.json.Json;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts the arguments and the result of a try to JSON and back. Thread-safe. */
final class TccValues {

    /** The most characters that a record stores for the arguments, and for the result. */
    private static final int MAX_LENGTH = 1 << 20;

    private final Supplier<Json> json;

    TccValues(Supplier<Json> json) {
        this.json = json;
    }

    /** Returns an array with the JSON text of each argument, so that each can be read as its declared type. */
    String writeArguments(TccMethod method, @Nullable Object[] arguments) {
        List<String> texts = IntStream.range(0, arguments.length)
                .mapToObj(i -> write(method, i, arguments[i], "argument " + (i + 1)))
                .toList();
        return limited(method, Json.wire().write(texts));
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
        String[] texts = Json.wire().read(stored, String[].class);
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

    /** Reads the value back, because a record that cannot be read could never be confirmed or cancelled. */
    private String write(TccMethod method, int index, @Nullable Object value, String what) {
        try {
            String text = json.get().write(value);
            json.get().readNullable(text, method.valueType(index));
            return text;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "The " + what + " of the TCC branch '" + method.name()
                            + "' cannot be stored as JSON and read back as "
                            + method.valueType(index).getTypeName() + ". Use ids, records or other plain values",
                    e);
        }
    }

    private static String limited(TccMethod method, String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("The arguments or the result of the TCC branch '" + method.name()
                    + "' exceed " + MAX_LENGTH + " characters of JSON. Store the data in a table and pass its id");
        }
        return text;
    }
}
