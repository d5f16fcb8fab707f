package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.BranchId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Records during which of a scope's calls a persistence context held entities. A call back into this service has a context of
 * its own, so those entities miss its writes. Thread-safe.
 */
public final class LoadedEntities {

    private final Map<Object, List<BranchId>> callsByContext = new WeakHashMap<>(0);

    /** Called on the thread that makes the call. */
    public synchronized void beforeCall(BranchId call) {
        PersistenceContexts.withEntities()
                .forEach(context -> callsByContext
                        .computeIfAbsent(context, unused -> new ArrayList<>())
                        .add(call));
    }

    /** Returns the calls during which the context that this thread is flushing held entities; empty if it flushes none. */
    public synchronized List<BranchId> callsBeforeFlush() {
        if (callsByContext.isEmpty()) {
            return List.of();
        }
        return PersistenceContexts.flushing()
                .flatMap(context -> callsByContext.getOrDefault(context, List.of()).stream())
                .toList();
    }
}
