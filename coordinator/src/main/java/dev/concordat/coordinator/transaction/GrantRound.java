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

    private enum Eligibility {
        BLOCKED,
        /** No earlier request waits for any of its free locks. */
        FIRST,
        /** Its holder blocks the earlier requests, so waiting behind them would be a deadlock. */
        OVERTAKES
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
        Eligibility eligibility = eligibilityOf(request);
        if (eligibility == Eligibility.BLOCKED) {
            return null;
        }
        grant(request);
        return eligibility == Eligibility.FIRST ? state : grantWaiters(List.of(), List.of());
    }

    /**
     * Grants every waiter that is unblocked.
     *
     * @param advanced the locks whose first waiter has left
     */
    CoordinatorState grantWaiters(Collection<LockName> released, Collection<LockName> advanced) {
        Set<LockWaiter> firstOfReleased = addFirstWaiters(released);
        Set<LockWaiter> firstOfAdvanced = addFirstWaiters(advanced);
        restartIfLevel6();
        while (!candidates.isEmpty()) {
            LockWaiter next = candidates.removeFirst();
            Eligibility eligibility = eligibilityOf(next);
            if (eligibility != Eligibility.BLOCKED) {
                grant(next);
                addRequestsAfter(next, List.of(next.holder()));
            } else if (firstOfReleased.contains(next)) {
                // The lock stays free, so its waiters now inherit each other's blockers.
                firstOfReleased.clear();
                addRequestsAfter(next, state.locks().waitingBlockers());
            } else if (firstOfAdvanced.contains(next)) {
                addRequestsAfter(next, blockers.listNewBlockers(state.locks(), next));
            }
            if (eligibility == Eligibility.OVERTAKES) {
                restartIfLevel6();
            }
        }
        return state;
    }

    /** Makes the first waiter of each free lock a candidate, and returns those that have others behind them. */
    private Set<LockWaiter> addFirstWaiters(Collection<LockName> names) {
        Set<LockWaiter> withSuccessors = new TreeSet<>();
        for (LockName name : names) {
            LockWaiter first = state.locks().queue().first(name);
            if (first != null && state.locks().find(name) == null) {
                candidates.add(first);
                if (state.locks().waitersFor(name).size() > 1) {
                    withSuccessors.add(first);
                }
            }
        }
        return withSuccessors;
    }

    private void addRequestsAfter(LockWaiter current, List<LockHolder> holders) {
        for (LockHolder holder : holders) {
            if (considered.add(holder)) {
                candidates.addAll(state.locks().queue().byHolder().get(holder).tailSet(current, false));
            }
        }
    }

    /** Under {@link Level6Overtaking}, any change can unblock any request of a holder, even an earlier one. */
    private void restartIfLevel6() {
        if (!state.nodes().hasRevisedLocks()) {
            blockers = new LockBlockers();
            considered.clear();
            state.locks()
                    .waitingBlockers()
                    .forEach(holder ->
                            candidates.addAll(state.locks().queue().byHolder().get(holder)));
        }
    }

    private Eligibility eligibilityOf(LockWaiter request) {
        LockTable locks = state.locks();
        List<LockName> free = new ArrayList<>();
        for (LockName name : request.names()) {
            Lock lock = locks.find(name);
            if (lock == null) {
                free.add(name);
            } else if (!lock.holder().equals(request.holder())) {
                return Eligibility.BLOCKED;
            }
        }
        List<LockWaiter> earlier = free.stream()
                .flatMap(name -> Stream.ofNullable(locks.reservedFor(name, request)))
                .toList();
        if (earlier.isEmpty()) {
            return Eligibility.FIRST;
        }
        boolean overtakes = locks.mayBlockWaiters(request.holder())
                && earlier.stream().allMatch(first -> blockers.blocks(locks, request.holder(), first))
                && (state.nodes().hasRevisedLocks() || Level6Overtaking.allows(locks, request));
        return overtakes ? Eligibility.OVERTAKES : Eligibility.BLOCKED;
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
            Lock existing = locks.find(name);
            if (existing == null) {
                counters = counters.next(tokenTime);
                locks = locks.with(new Lock(name, waiter.holder(), counters.lastToken(), state.now(), expiresAt));
            } else if (expiresAt != null) {
                locks = locks.with(existing.renewedUntil(expiresAt));
            }
        }
        state = state.withLocks(locks.with(counters));
    }
}
