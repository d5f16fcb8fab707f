package dev.concordat.participant.internal.support;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Tracks the parts of a cache whose rows a branch has changed, until its outcome. An ORM invalidates them when the local
 * transaction ends, after which reads would cache the old rows again. Thread-safe.
 *
 * @param <R> what the ORM invalidates as a whole, such as a table, a namespace or a key
 */
public final class PendingChanges<R> {

    /** An owner is a deferred callback. It is held weakly, because it is dropped if its outcome never arrives. */
    private final Map<R, Set<Object>> owners = new HashMap<>();

    public synchronized void add(R region, Object owner) {
        owners.computeIfAbsent(region, key -> Collections.newSetFromMap(new WeakHashMap<>()))
                .add(owner);
    }

    public synchronized void remove(R region, Object owner) {
        Set<Object> pending = owners.get(region);
        if (pending != null && pending.remove(owner) && pending.isEmpty()) {
            owners.remove(region);
        }
    }

    public synchronized boolean contains(Object region) {
        return !owners.getOrDefault(region, Set.of()).isEmpty();
    }
}
