package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The locks, their waiters and the token counter. A persistent data structure, like the rest of the state. */
public record LockTable(HeldLocks held, LockQueue queue, LockCounters counters, RecentRequests recent) {

    /** The table of a cluster in which no lock was ever requested. */
    public static final LockTable UNUSED =
            new LockTable(HeldLocks.NONE, LockQueue.EMPTY, LockCounters.INITIAL, RecentRequests.NONE);

    /** Rebuilds the table from the contents of a snapshot. */
    public static LockTable of(
            Collection<Lock> locks, Collection<LockWaiter> waiters, LockCounters counters, RecentRequests recent) {
        HeldLocks held = HeldLocks.NONE;
        for (Lock lock : locks) {
            held = held.with(lock);
        }
        LockQueue queue = LockQueue.EMPTY;
        for (LockWaiter waiter : waiters) {
            queue = queue.with(waiter);
        }
        return new LockTable(held, queue, counters, recent);
    }

    /** Whether no lock is held. No request waits then either. */
    public boolean isIdle() {
        return held.byName().isEmpty();
    }

    public @Nullable Lock find(LockName name) {
        return held.byName().get(name);
    }

    /** Returns the locks that are held, sorted by name. */
    public Collection<Lock> locks() {
        return held.byName().values();
    }

    /** Returns all waiters in order of arrival. */
    public Collection<LockWaiter> waiters() {
        return queue.byArrival();
    }

    /** Returns the waiters for one lock in order of arrival. */
    public Collection<LockWaiter> waitersFor(LockName name) {
        return queue.byName().get(name);
    }

    public boolean isWaiting(long request) {
        return queue.byRequest().containsKey(request);
    }

    public boolean isHolder(TransactionId transaction) {
        return held.byTransaction().contains(transaction);
    }

    /** Returns the first names after {@code after} that are held or waited for, sorted. */
    public List<LockName> names(@Nullable LockName after, int limit) {
        return Stream.of(
                        held.byName().navigableKeySet(),
                        queue.byName().entries().navigableKeySet())
                .flatMap(names -> (after == null ? names : names.tailSet(after, false))
                        .stream().limit(limit))
                .sorted()
                .distinct()
                .limit(limit)
                .toList();
    }

    /** Whether a timed lock or a wait has ended at {@code time}, so that an entry of that time changes the table. */
    public boolean isDue(LogTime time) {
        return hasCome(held.byExpiry().firstKey(), time)
                || hasCome(queue.byEnd().firstKey(), time);
    }

    private static boolean hasCome(@Nullable LogTime due, LogTime time) {
        return due != null && !time.isBefore(due);
    }

    /** Returns the waits among transactions. An edge leads to a holder, never to another waiter. */
    public List<LockWait> waits() {
        List<LockWait> waits = new ArrayList<>();
        LockBlockers blockers = new LockBlockers(this);
        for (LockWaiter waiter : waiters()) {
            for (LockName name : blockers.of(waiter)) {
                if (waiter.holder() instanceof LockHolder.Transaction from
                        && Objects.requireNonNull(find(name)).holder() instanceof LockHolder.Transaction to) {
                    waits.add(new LockWait(waiter.request(), from.id(), name, to.id(), waiter.since()));
                }
            }
        }
        return waits;
    }

    /** Returns the table for a restored cluster, in which only decided transactions keep their locks. */
    LockTable restored(TransactionTable decided) {
        List<Lock> kept = locks().stream()
                .filter(lock ->
                        lock.holder() instanceof LockHolder.Transaction holder && decided.find(holder.id()) != null)
                .toList();
        return of(kept, List.of(), counters.restored(decided.lostUntil()), RecentRequests.NONE);
    }

    LockTable with(HeldLocks changed) {
        return new LockTable(changed, queue, counters, recent);
    }

    LockTable with(LockQueue changed) {
        return new LockTable(held, changed, counters, recent);
    }

    LockTable with(LockCounters changed) {
        return new LockTable(held, queue, changed, recent);
    }

    LockTable with(RecentRequests changed) {
        return new LockTable(held, queue, counters, changed);
    }
}
