package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The grants that follow one change of the lock table, in order of arrival (R13). No waiter could be granted before the
 * change, so a round examines only those that the change can have unblocked, each once.
 */
final class GrantRound {

    private enum Turn {
        BLOCKED,
        /** No earlier request waits for any of its free locks. */
        FIRST,
        /** Its holder blocks the earlier requests, so waiting behind them would be a deadlock. */
        PASSES
    }

    private final NavigableSet<LockWaiter> candidates = new TreeSet<>();

    /** The holders whose later requests are candidates. */
    private final Set<LockHolder> considered = new TreeSet<>();

    private CoordinatorState state;
    private LockBlockers blockers = new LockBlockers();

    GrantRound(CoordinatorState state) {
        this.state = state;
    }

    /** Grants a new request unless it has to wait, and otherwise returns null. */
    @Nullable
    CoordinatorState tryGrant(LockWaiter request) {
        Turn turn = turnOf(request);
        if (turn == Turn.BLOCKED) {
            return null;
        }
        grant(request);
        return turn == Turn.FIRST ? state : grantWaiters(List.of(), List.of());
    }

    /**
     * Grants every waiter that is unblocked.
     *
     * @param advanced the locks whose first waiter has left
     */
    CoordinatorState grantWaiters(Collection<LockName> released, Collection<LockName> advanced) {
        Set<LockWaiter> firstOfReleased = addFirstWaiters(released);
        Set<LockWaiter> firstOfAdvanced = addFirstWaiters(advanced);
        startOverAtLevelSix();
        while (!candidates.isEmpty()) {
            LockWaiter next = candidates.removeFirst();
            Turn turn = turnOf(next);
            if (turn != Turn.BLOCKED) {
                grant(next);
                addRequestsAfter(next, List.of(next.holder()));
            } else if (firstOfReleased.contains(next)) {
                // The lock stays free, so its waiters now inherit each other's blockers.
                firstOfReleased.clear();
                addRequestsAfter(next, state.locks().waitingBlockers());
            } else if (firstOfAdvanced.contains(next)) {
                addRequestsAfter(next, blockers.listFurther(state.locks(), next));
            }
            if (turn == Turn.PASSES) {
                startOverAtLevelSix();
            }
        }
        return state;
    }

    /** Makes the first waiter of each free lock a candidate, and returns those that have others behind them. */
    private Set<LockWaiter> addFirstWaiters(Collection<LockName> names) {
        Set<LockWaiter> followed = new TreeSet<>();
        for (LockName name : names) {
            LockWaiter first = state.locks().queue().first(name);
            if (first != null && state.locks().find(name) == null) {
                candidates.add(first);
                if (state.locks().waitersFor(name).size() > 1) {
                    followed.add(first);
                }
            }
        }
        return followed;
    }

    private void addRequestsAfter(LockWaiter current, List<LockHolder> holders) {
        for (LockHolder holder : holders) {
            if (considered.add(holder)) {
                candidates.addAll(state.locks().queue().byHolder().get(holder).tailSet(current, false));
            }
        }
    }

    /** Under {@link Level6Passing}, any change can unblock any request of a holder, even an earlier one. */
    private void startOverAtLevelSix() {
        if (!state.nodes().hasRevisedLocks()) {
            blockers = new LockBlockers();
            considered.clear();
            state.locks()
                    .waitingBlockers()
                    .forEach(holder ->
                            candidates.addAll(state.locks().queue().byHolder().get(holder)));
        }
    }

    private Turn turnOf(LockWaiter request) {
        LockTable locks = state.locks();
        List<LockName> free = new ArrayList<>();
        for (LockName name : request.names()) {
            Lock lock = locks.find(name);
            if (lock == null) {
                free.add(name);
            } else if (!lock.holder().equals(request.holder())) {
                return Turn.BLOCKED;
            }
        }
        List<LockWaiter> earlier = free.stream()
                .flatMap(name -> Stream.ofNullable(locks.reservedFor(name, request)))
                .toList();
        if (earlier.isEmpty()) {
            return Turn.FIRST;
        }
        boolean passes = locks.mayBlockWaiters(request.holder())
                && earlier.stream().allMatch(first -> blockers.blocks(locks, request.holder(), first))
                && (state.nodes().hasRevisedLocks() || Level6Passing.allows(locks, request));
        return passes ? Turn.PASSES : Turn.BLOCKED;
    }

    /** The ttl starts now, so that a long wait never yields a lock that has already expired. */
    private void grant(LockWaiter waiter) {
        LockTable locks = state.locks().without(waiter);
        Duration ttl = waiter.ttl();
        LogTime expiresAt = ttl == null ? null : state.now().plus(ttl);
        LogTime tokenTime =
                LogTime.max(state.table().lostUntil(), state.nodes().hasRevisedLocks() ? state.now() : LogTime.ZERO);
        LockCounters counters =
                ttl == null ? locks.counters() : locks.counters().withTtl(ttl);
        for (LockName name : waiter.names()) {
            Lock own = locks.find(name);
            if (own == null) {
                counters = counters.next(tokenTime);
                locks = locks.with(new Lock(name, waiter.holder(), counters.lastToken(), state.now(), expiresAt));
            } else if (expiresAt != null) {
                locks = locks.with(own.renewedUntil(expiresAt));
            }
        }
        state = state.withLocks(locks.with(counters));
    }
}
