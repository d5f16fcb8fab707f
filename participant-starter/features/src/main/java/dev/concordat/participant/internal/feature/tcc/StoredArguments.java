package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.protocol.internal.json.Json;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of the column {@code arguments}: an array with the JSON text of each argument. A thread context follows as one more
 * element, so that a starter that cannot restore it rejects the record and leaves it to a newer instance.
 *
 * @param context the captured values; empty if the try had none, or was stored without them
 */
record StoredArguments(List<String> texts, List<ContextValue> context) {

    /** No JSON text begins like this. */
    private static final String CONTEXT = "context:";

    /** One value of the try's thread, with the name of its class. */
    record ContextValue(String key, String type, String json) {}

    static StoredArguments parse(String column) {
        List<String> all = List.of(Json.wire().read(column, String[].class));
        int last = all.size() - 1;
        return last >= 0 && all.get(last).startsWith(CONTEXT)
                ? new StoredArguments(
                        all.subList(0, last),
                        List.of(Json.wire().read(all.get(last).substring(CONTEXT.length()), ContextValue[].class)))
                : new StoredArguments(all, List.of());
    }

    String format() {
        List<String> all = new ArrayList<>(texts);
        if (!context.isEmpty()) {
            all.add(CONTEXT + Json.wire().write(context));
        }
        return Json.wire().write(all);
    }
}
