package dev.concordat.participant.internal.feature.cache;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the cache entries that this instance will evict again after an outcome. Until then, other requests can store their
 * old values, which must be served neither to the evicting transaction nor after its commit. Thread-safe.
 */
final class PendingEvictions {

    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<Entry, Set<Eviction>> evictions = new ConcurrentHashMap<>();
    private volatile long lastSweep = System.nanoTime();

    /** Has the key's hash, because the application may change the key. A collision costs a miss. Null stands for all entries. */
    private record Entry(String cache, @Nullable Integer hash) {}

    private static final class Eviction {

        private final BranchScope scope;

        Eviction(BranchScope scope) {
            this.scope = scope;
        }

        /** Work that is unfinished at its deadline cannot commit, and may never get as far as its outcome. */
        boolean isAbandoned() {
            return scope.timeLeft().isZero() && !scope.branches().isSealed();
        }
    }

    /** Adds one entry of a cache, or all of them, and returns the action that removes it. That may run repeatedly. */
    Runnable add(BranchScope scope, String cache, @Nullable Object key) {
        Entry entry = new Entry(cache, key == null ? null : key.hashCode());
        Eviction eviction = new Eviction(scope);
        evictions.compute(entry, (same, present) -> {
            Set<Eviction> all = present == null ? ConcurrentHashMap.newKeySet() : present;
            all.add(eviction);
            return all;
        });
        return () -> remove(entry, eviction);
    }

    private void remove(Entry entry, Eviction eviction) {
        evictions.computeIfPresent(entry, (same, all) -> all.remove(eviction) && all.isEmpty() ? null : all);
    }

    /** Frees the entries of abandoned work, at most once a second. */
    void sweep() {
        if (!isEmpty() && System.nanoTime() - lastSweep >= SWEEP_NANOS) {
            lastSweep = System.nanoTime();
            evictions.forEach((entry, all) ->
                    all.stream().filter(Eviction::isAbandoned).forEach(eviction -> remove(entry, eviction)));
        }
    }

    boolean contains(String cache, Object key) {
        return contains(new Entry(cache, key.hashCode())) || contains(new Entry(cache, null));
    }

    private boolean contains(Entry entry) {
        Set<Eviction> all = evictions.get(entry);
        return all != null && !all.stream().allMatch(Eviction::isAbandoned);
    }

    boolean isEmpty() {
        return evictions.isEmpty();
    }
}
