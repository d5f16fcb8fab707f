package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The waiting requests. Each index lists them in order of arrival. */
record LockQueue(
        TreePMap<Long, LockWaiter> byRequest,
        TreePSet<LockWaiter> byArrival,
        SortedIndex<LockName, LockWaiter> byName,
        SortedIndex<LockHolder, LockWaiter> byHolder,
        SortedIndex<LogTime, LockWaiter> byDeadline) {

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
                byHolder.plus(waiter.holder(), waiter),
                byDeadline.plus(waiter.until(), waiter));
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
                byHolder.minus(waiter.holder(), waiter),
                byDeadline.minus(waiter.until(), waiter));
    }

    /** Returns the earliest waiter for a lock, or null if it has none. */
    @Nullable
    LockWaiter first(LockName name) {
        TreePSet<LockWaiter> waiters = byName.get(name);
        return waiters.isEmpty() ? null : waiters.first();
    }
}
