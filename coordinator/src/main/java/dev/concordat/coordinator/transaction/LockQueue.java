package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The waiting requests. Each index lists them in order of arrival. */
record LockQueue(
        TreePMap<Long, LockWaiter> byRequest,
        TreePSet<LockWaiter> byArrival,
        SortedIndex<LockName, LockWaiter> byName,
        SortedIndex<TransactionId, LockWaiter> byTransaction,
        SortedIndex<LogTime, LockWaiter> byEnd) {

    static final LockQueue EMPTY = new LockQueue(
            TreePMap.empty(), TreePSet.empty(), SortedIndex.empty(), SortedIndex.empty(), SortedIndex.empty());

    /** Returns the position behind all present waiters. */
    long nextArrival() {
        return byArrival.isEmpty() ? 0 : byArrival.last().arrival() + 1;
    }

    LockQueue with(LockWaiter waiter) {
        if (byRequest.containsKey(waiter.request()) || byArrival.contains(waiter)) {
            throw new IllegalArgumentException("I10: a request waits once, in a position of its own");
        }
        SortedIndex<LockName, LockWaiter> names = byName;
        for (LockName name : waiter.names()) {
            names = names.plus(name, waiter);
        }
        return new LockQueue(
                byRequest.plus(waiter.request(), waiter),
                byArrival.plus(waiter),
                names,
                waiter.holder() instanceof LockHolder.Transaction holder
                        ? byTransaction.plus(holder.id(), waiter)
                        : byTransaction,
                byEnd.plus(waiter.until(), waiter));
    }

    LockQueue without(LockWaiter waiter) {
        if (!byRequest.containsKey(waiter.request())) {
            return this;
        }
        SortedIndex<LockName, LockWaiter> names = byName;
        for (LockName name : waiter.names()) {
            names = names.minus(name, waiter);
        }
        return new LockQueue(
                byRequest.minus(waiter.request()),
                byArrival.minus(waiter),
                names,
                waiter.holder() instanceof LockHolder.Transaction holder
                        ? byTransaction.minus(holder.id(), waiter)
                        : byTransaction,
                byEnd.minus(waiter.until(), waiter));
    }

    /** Returns the waiters that these names can affect: their own, and those linked to them by a shared name. */
    SortedSet<LockWaiter> around(Collection<LockName> names) {
        SortedSet<LockWaiter> found = new TreeSet<>();
        Set<LockName> visited = new TreeSet<>(names);
        Deque<LockName> open = new ArrayDeque<>(visited);
        while (!open.isEmpty()) {
            for (LockWaiter waiter : byName.get(open.remove())) {
                if (found.add(waiter) && waiter.names().size() > 1) {
                    waiter.names().stream().filter(visited::add).forEach(open::add);
                }
            }
        }
        return found;
    }
}
