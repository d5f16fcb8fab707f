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

    private record Origin(List<String> options, Propagation propagation) {}

    /** One instance of each name for each combination of options, for as long as it is referenced. */
    private static final Map<Origin, Map<String, WeakReference<String>>> INSTANCES = new HashMap<>();

    private ExposedNames() {}

    /** Returns an equal string, for which {@link #droppedBy} returns these options. */
    static synchronized String expose(String name, List<String> options, Propagation propagation) {
        Origin origin = new Origin(options, propagation);
        String instance = find(name, origin);
        if (instance == null) {
            instance = new String(name);
            instances(origin).put(instance, new WeakReference<>(instance));
        }
        return instance;
    }

    @SuppressWarnings("ReferenceEquality")
    static synchronized DroppedOptions droppedBy(@Nullable String name, Propagation propagation) {
        return INSTANCES.keySet().stream()
                .filter(origin -> name != null && find(name, origin) == name)
                .findAny()
                .map(origin -> new DroppedOptions(origin.options(), origin.propagation() == propagation))
                .orElse(DroppedOptions.NONE);
    }

    private static @Nullable String find(String name, Origin origin) {
        WeakReference<String> known = instances(origin).get(name);
        return known == null ? null : known.get();
    }

    private static Map<String, WeakReference<String>> instances(Origin origin) {
        return INSTANCES.computeIfAbsent(origin, added -> new WeakHashMap<>());
    }
}
