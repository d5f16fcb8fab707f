package dev.concordat.participant;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a name that came from {@link GlobalTransactionOptions#name()}. In a copy with new lists, the identity of
 * that string is the only trace of the original. Thread-safe.
 */
final class ExposedNames {

    /** One instance of each name for each combination of options, for as long as it is referenced. */
    private static final Map<List<String>, Map<String, WeakReference<String>>> INSTANCES = new HashMap<>();

    private ExposedNames() {}

    /** Returns an equal string, for which {@link #optionsOf} returns these options. */
    static synchronized String expose(String name, List<String> options) {
        String instance = find(name, options);
        if (instance == null) {
            instance = new String(name);
            instances(options).put(instance, new WeakReference<>(instance));
        }
        return instance;
    }

    @SuppressWarnings("ReferenceEquality")
    static synchronized List<String> optionsOf(String name) {
        return INSTANCES.keySet().stream()
                .filter(options -> find(name, options) == name)
                .findAny()
                .orElse(List.of());
    }

    private static @Nullable String find(String name, List<String> options) {
        WeakReference<String> known = instances(options).get(name);
        return known == null ? null : known.get();
    }

    private static Map<String, WeakReference<String>> instances(List<String> options) {
        return INSTANCES.computeIfAbsent(options, added -> new WeakHashMap<>());
    }
}
