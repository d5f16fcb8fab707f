package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The grant rule of feature level 6 in its direct form, whose cost is cubic.
 *
 * <p>Computes which held locks keep each waiter from its grant. Call {@link #of} for the waiters in order of arrival.
 *
 * <p>A free lock is reserved for its earlier waiters, so a later one inherits their blockers (R13). The exception is
 * an earlier waiter that is blocked by the later one's own lock: queueing behind it would be a deadlock.
 */
final class ReferenceBlockers {

    private final LockTable table;

    /** For each free lock, the distinct blockers of its waiters so far. */
    private final Map<LockName, Set<Set<LockName>>> reservations = new TreeMap<>();

    ReferenceBlockers(LockTable table) {
        this.table = table;
    }

    /** Returns the locks of other holders that the waiter waits for; none if it can be granted. */
    Set<LockName> of(LockWaiter waiter) {
        Set<LockName> blockers = new TreeSet<>();
        List<Set<Set<LockName>>> free = new ArrayList<>();
        for (LockName name : waiter.names()) {
            if (table.find(name) == null) {
                free.add(reservations.computeIfAbsent(name, first -> new LinkedHashSet<>()));
            } else if (!holds(waiter, name)) {
                blockers.add(name);
            }
        }
        Set<Set<LockName>> earlier = new LinkedHashSet<>();
        free.forEach(earlier::addAll);
        for (Set<LockName> inherited : earlier) {
            if (inherited.stream().noneMatch(name -> holds(waiter, name))) {
                blockers.addAll(inherited);
            }
        }
        free.forEach(reservation -> reservation.add(blockers));
        return blockers;
    }

    private boolean holds(LockWaiter waiter, LockName name) {
        Lock lock = table.find(name);
        return lock != null && lock.holder().equals(waiter.holder());
    }
}
