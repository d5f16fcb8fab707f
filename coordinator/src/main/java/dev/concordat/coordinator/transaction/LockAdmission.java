package dev.concordat.coordinator.transaction;

import dev.concordat.coordinator.transaction.LockResult.Limit;
import dev.concordat.protocol.LockName;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks a request for locks against the limits of the table and the closed period after a restore. */
final class LockAdmission {

    private LockAdmission() {}

    /** Returns why the request can be neither granted nor queued, or null if it can. */
    static @Nullable LockResult refusalOf(CoordinatorState state, LockOperation.Acquire acquire) {
        LockTable locks = state.locks();
        LogTime closedUntil = state.table().lostUntil();
        if (acquire.holder() instanceof LockHolder.Transaction holder) {
            Set<LockName> all = new LinkedHashSet<>(acquire.names());
            all.addAll(locks.held().byHolder().get(holder));
            locks.queue().byHolder().get(holder).forEach(waiter -> all.addAll(waiter.names()));
            if (all.size() > Limit.LOCKS_OF_TRANSACTION.maximum()) {
                return new LockResult.LimitReached(Limit.LOCKS_OF_TRANSACTION);
            }
        } else {
            closedUntil = LogTime.max(closedUntil, locks.counters().closedUntil());
        }
        if (state.now().isBefore(closedUntil)) {
            return new LockResult.Closed(closedUntil);
        }
        long added = acquire.names().stream()
                .filter(name -> locks.find(name) == null)
                .count();
        return added > 0 && locks.held().byName().size() + added > Limit.LOCKS.maximum()
                ? new LockResult.LimitReached(Limit.LOCKS)
                : null;
    }

    /** Returns why the request cannot be queued, or null if it can. */
    static @Nullable LockResult refusalToQueue(LockQueue queue, LockWaiter waiter) {
        if (queue.byArrival().size() >= Limit.WAITERS.maximum()) {
            return new LockResult.LimitReached(Limit.WAITERS);
        }
        return waiter.names().stream()
                        .anyMatch(name -> queue.byName().get(name).size() >= Limit.WAITERS_OF_LOCK.maximum())
                ? new LockResult.LimitReached(Limit.WAITERS_OF_LOCK)
                : null;
    }
}
