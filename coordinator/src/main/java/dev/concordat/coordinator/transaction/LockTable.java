package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.Limits;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * The locks, their waiters and the token counter. A persistent data structure, like the rest of the state.
 *
 * @param waitingHolders the holders that also wait. Only they can pass an earlier waiter or form a cycle of locks
 */
public record LockTable(
        HeldLocks held,
        LockQueue queue,
        TreePSet<LockHolder> waitingHolders,
        LockCounters counters,
        RecentRequests recent) {

    /** The table of a cluster in which no lock was ever requested. */
    public static final LockTable UNUSED =
            new LockTable(HeldLocks.NONE, LockQueue.EMPTY, TreePSet.empty(), LockCounters.INITIAL, RecentRequests.NONE);

    /** Rebuilds the table from the contents of a snapshot. */
    public static LockTable of(
            Collection<Lock> locks, Collection<LockWaiter> waiters, LockCounters counters, RecentRequests recent) {
        LockTable table = UNUSED.with(counters).with(recent);
        for (Lock lock : locks) {
            table = table.with(lock);
        }
        for (LockWaiter waiter : waiters) {
            table = table.with(waiter);
        }
        return table;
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

    public boolean isWaiting(TransactionId transaction) {
        return queue.byHolder().contains(new LockHolder.Transaction(transaction));
    }

    public boolean isHolder(TransactionId transaction) {
        return held.byHolder().contains(new LockHolder.Transaction(transaction));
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
        return isReached(held.byExpiry().firstKey(), time)
                || isReached(queue.byDeadline().firstKey(), time);
    }

    private static boolean isReached(@Nullable LogTime due, LogTime time) {
        return due != null && !time.isBefore(due);
    }

    /** Returns the first waiter for a free lock if it arrived before the request, and otherwise null. */
    @Nullable
    LockWaiter reservedFor(LockName free, LockWaiter request) {
        LockWaiter first = queue.first(free);
        return first != null && first.arrival() < request.arrival() ? first : null;
    }

    /** Returns the holders that both wait and may be waited for. */
    List<LockHolder> waitingBlockers() {
        return waitingHolders.stream().filter(this::mayBlockWaiters).toList();
    }

    /** Whether a request may be waiting for this holder. The locks of a timed holder can be too many to check. */
    boolean mayBlockWaiters(LockHolder holder) {
        Set<LockName> names = held.byHolder().get(holder);
        return names.size() > Limits.MAX_LOCKS || names.stream().anyMatch(queue.byName()::contains);
    }

    /** Returns the table for a restored cluster, in which only decided transactions keep their locks. */
    LockTable restored(TransactionTable decided) {
        List<Lock> kept = locks().stream()
                .filter(lock ->
                        lock.holder() instanceof LockHolder.Transaction holder && decided.find(holder.id()) != null)
                .toList();
        return of(kept, List.of(), counters.restored(decided.lostUntil()), RecentRequests.NONE);
    }

    LockTable with(Lock lock) {
        return updated(held.with(lock), queue, lock.holder());
    }

    LockTable without(LockName name) {
        Lock lock = find(name);
        return lock == null ? this : updated(held.without(name), queue, lock.holder());
    }

    LockTable with(LockWaiter waiter) {
        return updated(held, queue.with(waiter), waiter.holder());
    }

    LockTable without(LockWaiter waiter) {
        return updated(held, queue.without(waiter), waiter.holder());
    }

    private LockTable updated(HeldLocks locks, LockQueue waiters, LockHolder affected) {
        boolean holdsAndWaits =
                waiters.byHolder().contains(affected) && locks.byHolder().contains(affected);
        return new LockTable(
                locks,
                waiters,
                holdsAndWaits ? waitingHolders.plus(affected) : waitingHolders.minus(affected),
                counters,
                recent);
    }

    LockTable with(LockCounters changed) {
        return new LockTable(held, queue, waitingHolders, changed, recent);
    }

    LockTable with(RecentRequests changed) {
        return new LockTable(held, queue, waitingHolders, counters, changed);
    }
}
