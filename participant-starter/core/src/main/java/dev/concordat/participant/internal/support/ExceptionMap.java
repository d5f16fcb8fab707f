package dev.concordat.participant.internal.support;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a value for an exception for as long as that exception exists, without changing it. An application may serialize its
 * exceptions, disable their suppression, or define their equality. Thread-safe.
 */
public final class ExceptionMap<V> {

    private final Map<Key, V> values = new ConcurrentHashMap<>();
    private final ReferenceQueue<Throwable> collected = new ReferenceQueue<>();

    private static final class Key extends WeakReference<Throwable> {

        private final int hash;

        Key(Throwable thrown, ReferenceQueue<Throwable> queue) {
            super(thrown, queue);
            this.hash = System.identityHashCode(thrown);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Throwable thrown = get();
            return this == other || (thrown != null && other instanceof Key key && key.refersTo(thrown));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** The value must not refer to its exception. */
    public V computeIfAbsent(Throwable thrown, Supplier<V> value) {
        for (Reference<?> key = collected.poll(); key != null; key = collected.poll()) {
            values.remove((Key) key);
        }
        return values.computeIfAbsent(new Key(thrown, collected), key -> value.get());
    }

    /** Returns the value of the exception, or else that of its outermost cause that has one. */
    public Optional<V> find(@Nullable Throwable thrown) {
        return Causes.of(thrown).stream()
                .flatMap(cause -> Optional.ofNullable(values.get(new Key(cause, collected))).stream())
                .findFirst();
    }
}
