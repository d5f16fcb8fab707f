package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Determines whether a holder blocks a waiter: it has one of the waiter's locks, or blocks an earlier waiter for one of
 * its free locks (R13).
 *
 * <p>All queries of one instance share a single pass over the queue, which goes only as far as they need. A set of
 * blockers has a bit for each holder that waits itself, and so is at most 65 words long.
 */
final class LockBlockers {

    private final Iterator<LockWaiter> unvisited;
    private final Map<LockHolder, Integer> bits = new LinkedHashMap<>();
    private final Map<Long, BitSet> byArrival = new LinkedHashMap<>();

    /** For each free lock, the blockers of its latest visited waiter, which include those of all earlier ones. */
    private final Map<LockName, BitSet> byFreeLock = new LinkedHashMap<>();

    LockBlockers(LockTable table) {
        this.unvisited = table.waiters().iterator();
    }

    /**
     * Whether the holder blocks the waiter.
     *
     * @param table the initial table, or what grants in order of arrival have made of it
     * @param holder has a request in the queue, unless all queries are for this holder
     */
    boolean blocks(LockTable table, LockHolder holder, LockWaiter waiter) {
        int bit = bitOf(holder);
        while (!byArrival.containsKey(waiter.arrival())) {
            LockWaiter next = unvisited.next();
            byArrival.put(next.arrival(), blockersOf(table, next));
        }
        return Objects.requireNonNull(byArrival.get(waiter.arrival())).get(bit);
    }

    private BitSet blockersOf(LockTable table, LockWaiter waiter) {
        BitSet blockers = new BitSet();
        for (LockName name : waiter.names()) {
            Lock lock = table.find(name);
            if (lock == null) {
                BitSet inherited = byFreeLock.put(name, blockers);
                if (inherited != null) {
                    blockers.or(inherited);
                }
            } else if (!lock.holder().equals(waiter.holder())
                    && (bits.containsKey(lock.holder())
                            || table.waitingHolders().contains(lock.holder()))) {
                blockers.set(bitOf(lock.holder()));
            }
        }
        return blockers;
    }

    private int bitOf(LockHolder holder) {
        return bits.computeIfAbsent(holder, first -> bits.size());
    }
}
