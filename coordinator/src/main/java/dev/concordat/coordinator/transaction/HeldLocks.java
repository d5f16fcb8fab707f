package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import org.pcollections.TreePMap;

/** The locks that are held, indexed by transaction and by expiry. */
record HeldLocks(
        TreePMap<LockName, Lock> byName,
        SortedIndex<TransactionId, LockName> byTransaction,
        SortedIndex<LogTime, LockName> byExpiry) {

    static final HeldLocks NONE = new HeldLocks(TreePMap.empty(), SortedIndex.empty(), SortedIndex.empty());

    /** Adds a lock that is free, or replaces a lock of the same grant. */
    HeldLocks with(Lock lock) {
        Lock before = byName.get(lock.name());
        if (before != null && before.token() != lock.token()) {
            throw new IllegalStateException("I19: a lock has one holder (S26)");
        }
        HeldLocks rest = without(lock.name());
        return new HeldLocks(
                rest.byName.plus(lock.name(), lock),
                lock.holder() instanceof LockHolder.Transaction holder
                        ? rest.byTransaction.plus(holder.id(), lock.name())
                        : rest.byTransaction,
                lock.expiresAt() == null ? rest.byExpiry : rest.byExpiry.plus(lock.expiresAt(), lock.name()));
    }

    HeldLocks without(LockName name) {
        Lock lock = byName.get(name);
        if (lock == null) {
            return this;
        }
        return new HeldLocks(
                byName.minus(name),
                lock.holder() instanceof LockHolder.Transaction holder
                        ? byTransaction.minus(holder.id(), name)
                        : byTransaction,
                lock.expiresAt() == null ? byExpiry : byExpiry.minus(lock.expiresAt(), name));
    }
}
