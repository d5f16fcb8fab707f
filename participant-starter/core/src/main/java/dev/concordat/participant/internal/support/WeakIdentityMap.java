package dev.concordat.participant.internal.support;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Attaches a value to an instance for as long as that is referenced. A value must not refer to its key. Thread-safe. */
public final class WeakIdentityMap<V> {

    private final Map<Reference<?>, V> entries = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    /** Attaches the value, unless the key has one, and returns the key. */
    public <K> K attach(K key, V value) {
        for (Reference<?> stale = collected.poll(); stale != null; stale = collected.poll()) {
            entries.remove(stale);
        }
        entries.putIfAbsent(new Key(key, collected), value);
        return key;
    }

    /** Returns the value of this instance, or null. */
    public @Nullable V get(@Nullable Object key) {
        return key == null || entries.isEmpty() ? null : entries.get(new Key(key, null));
    }

    private static final class Key extends WeakReference<Object> {

        private final int hash;

        Key(Object referent, @Nullable ReferenceQueue<Object> queue) {
            super(referent, queue);
            hash = System.identityHashCode(referent);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && hash == key.hash && refersTo(key.get());
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
