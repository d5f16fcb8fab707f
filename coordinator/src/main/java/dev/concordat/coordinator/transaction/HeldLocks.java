package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import org.pcollections.TreePMap;

/** The locks that are held, indexed by holder and by expiry. */
record HeldLocks(
        TreePMap<LockName, Lock> byName,
        SortedIndex<LockHolder, LockName> byHolder,
        SortedIndex<LogTime, LockName> byExpiry) {

    static final HeldLocks NONE = new HeldLocks(TreePMap.empty(), SortedIndex.empty(), SortedIndex.empty());

    /** Adds a lock that is free, or replaces a lock of the same grant. */
    HeldLocks with(Lock lock) {
        Lock before = byName.get(lock.name());
        if (before != null && before.token() != lock.token()) {
            throw new IllegalStateException("I19: a lock has one holder (S26)");
        }
        HeldLocks remaining = without(lock.name());
        return new HeldLocks(
                remaining.byName.plus(lock.name(), lock),
                remaining.byHolder.plus(lock.holder(), lock.name()),
                lock.expiresAt() == null ? remaining.byExpiry : remaining.byExpiry.plus(lock.expiresAt(), lock.name()));
    }

    HeldLocks without(LockName name) {
        Lock lock = byName.get(name);
        if (lock == null) {
            return this;
        }
        return new HeldLocks(
                byName.minus(name),
                byHolder.minus(lock.holder(), name),
                lock.expiresAt() == null ? byExpiry : byExpiry.minus(lock.expiresAt(), name));
    }
}
