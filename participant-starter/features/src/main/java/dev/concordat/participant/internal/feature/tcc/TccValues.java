package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.feature.json.ExactJson;
import dev.concordat.protocol.internal.json.Json;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts the arguments and the result of a try to JSON and back. Thread-safe. */
final class TccValues {

    private final ExactJson json;

    TccValues(Supplier<Json> json) {
        this.json = new ExactJson(json);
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
        return method.storesResult() ? write(method, method.method().getParameterCount(), result, "result") : null;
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
            arguments[i] = json.read(texts[i], method.valueType(i));
        }
        return arguments;
    }

    @Nullable
    Object readResult(TccMethod method, @Nullable String stored) {
        return stored == null
                ? null
                : json.read(stored, method.valueType(method.method().getParameterCount()));
    }

    private String write(TccMethod method, int index, @Nullable Object value, String label) {
        return json.write(
                value,
                method.valueType(index),
                method.valueName(index),
                "at its handlers",
                (problem, cause) -> new IllegalArgumentException(
                        "The " + label + " of the TCC branch '" + method.name() + "' " + problem, cause));
    }

    /** Returns the content of the column {@code arguments}. Schemas do not count against its limit. */
    static String format(TccMethod method, StoredArguments arguments) {
        List<String> plain =
                arguments.texts().stream().map(String::stripTrailing).toList();
        if (new StoredArguments(plain, arguments.context()).format().length() > ExactJson.MAX_LENGTH) {
            throw new IllegalArgumentException("The arguments of the TCC branch '" + method.name() + "' exceed "
                    + ExactJson.MAX_LENGTH + " characters of JSON. Store the data in a table and pass its id");
        }
        return arguments.format();
    }
}
