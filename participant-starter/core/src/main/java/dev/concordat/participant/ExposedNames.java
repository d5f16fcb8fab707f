package dev.concordat.participant;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a name that came from {@link GlobalTransactionOptions#name()}. In a copy with new lists, the identity of
 * that string is the only trace of the original. Thread-safe.
 */
final class ExposedNames {

    private record Origin(List<String> options, Propagation propagation) {}

    private static final Map<Reference<?>, Origin> ORIGINS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<String> COLLECTED = new ReferenceQueue<>();

    private ExposedNames() {}

    /** Returns the name, and remembers its options for as long as it is referenced. */
    static String expose(String name, List<String> options, Propagation propagation) {
        for (Reference<?> stale = COLLECTED.poll(); stale != null; stale = COLLECTED.poll()) {
            ORIGINS.remove(stale);
        }
        ORIGINS.putIfAbsent(new Identity(name), new Origin(options, propagation));
        return name;
    }

    /** Returns the options of the name's origin, unless another propagation suggests another operation. */
    static List<String> droppedBy(@Nullable String name, Propagation propagation) {
        Origin origin = name == null ? null : ORIGINS.get(new Identity(name));
        return origin == null || origin.propagation() != propagation ? List.of() : origin.options();
    }

    private static final class Identity extends WeakReference<String> {

        private final int hash;

        Identity(String name) {
            super(name, COLLECTED);
            hash = System.identityHashCode(name);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Identity identity && hash == identity.hash && refersTo(identity.get());
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
