package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Oracle.require;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks the rules of locks at each step of one log, from the states before and after it. */
public final class LockChecks {

    private final Set<Long> requests = new TreeSet<>();
    private long highestToken;
    private LogTime closedUntil = LogTime.ZERO;

    public void check(CoordinatorState before, Command command, Transition step) {
        CoordinatorState after = step.state();
        LockOperation operation = command instanceof Command.Locking locking ? locking.operation() : null;
        boolean repeated = command instanceof Command.Locking locking && !requests.add(locking.request());
        before.locks().locks().forEach(lock -> keptOrEnded(lock, operation, after));
        long highestBefore = highestToken;
        for (Lock lock : after.locks().locks()) {
            mayBeHeld(lock, after);
            if (!isSameGrant(lock, before)) {
                require(lock.token() > highestBefore, () -> "R12: a token did not grow: " + lock);
                highestToken = Math.max(highestToken, lock.token());
                granted(lock, before, repeated ? null : operation, after);
            }
        }
        waitersAreBlocked(after);
        if (step.reply() instanceof Reply.OfLocks reply && reply.result() instanceof LockResult.Granted granted) {
            require(
                    after.locks().locks().containsAll(granted.locks()),
                    () -> "S26: a reply grants what is not held: " + granted);
        }
    }

    /** Records a restore, after which the holders of this state's timed locks may still be at work. */
    void restored(CoordinatorState backup, LogTime lostUntil) {
        closedUntil = lostUntil.plus(backup.locks().counters().longestTtl());
        requests.clear();
    }

    private static boolean isSameGrant(Lock lock, CoordinatorState state) {
        Lock other = state.locks().find(lock.name());
        return other != null && other.token() == lock.token() && other.holder().equals(lock.holder());
    }

    private static void keptOrEnded(Lock lock, @Nullable LockOperation operation, CoordinatorState after) {
        if (isSameGrant(lock, after)) {
            return;
        }
        if (lock.holder() instanceof LockHolder.Transaction holder) {
            require(
                    !after.table().unfinished().contains(holder.id()),
                    () -> "R11: released before its transaction has finished: " + lock);
            require(
                    !after.nodes().hasRevisedLocks() || after.find(holder.id()) != null,
                    () -> "R11: released because its transaction was forgotten: " + lock);
        } else {
            boolean released = operation instanceof LockOperation.Release release && release.token() == lock.token();
            require(released || lock.isExpired(after.now()), () -> "S26: taken from its holder: " + lock);
        }
    }

    private static void mayBeHeld(Lock lock, CoordinatorState after) {
        require(!lock.isExpired(after.now()), () -> "R12: held beyond its time: " + lock);
        if (lock.holder() instanceof LockHolder.Transaction holder) {
            require(
                    after.table().unfinished().contains(holder.id()),
                    () -> "R11: held after its transaction has finished: " + lock);
        }
    }

    /** Finds the request that a new grant serves: the earliest that has left the queue, or else the command. */
    private void granted(
            Lock lock, CoordinatorState before, @Nullable LockOperation operation, CoordinatorState after) {
        List<LockWaiter> candidates = new ArrayList<>(before.locks().waitersFor(lock.name()));
        candidates.removeIf(waiter ->
                after.locks().isWaiting(waiter.request()) || !after.now().isBefore(waiter.until()));
        if (operation instanceof LockOperation.Acquire acquire
                && acquire.names().contains(lock.name())) {
            Duration ttl = acquire instanceof LockOperation.AcquireTimed timed ? timed.ttl() : null;
            candidates.add(new LockWaiter(
                    0, Long.MAX_VALUE, acquire.holder(), acquire.names(), ttl, after.now(), after.now()));
        }
        candidates.removeIf(waiter -> !waiter.holder().equals(lock.holder()));
        require(!candidates.isEmpty(), () -> "S12: granted without a current request: " + lock);
        candidates.removeIf(waiter -> !waiter.names().stream().allMatch(name -> isHeldBy(name, lock.holder(), after)));
        require(!candidates.isEmpty(), () -> "R13: granted without the other locks of its request: " + lock);
        if (lock.holder() instanceof LockHolder.Transaction holder) {
            require(!(before.find(holder.id()) instanceof Decided), () -> "R11: granted after the decision: " + lock);
        } else {
            require(!after.now().isBefore(closedUntil), () -> "R12: granted too soon after a restore: " + lock);
        }
        LockWaiter served = candidates.getFirst();
        boolean holdsOthers = after.locks().locks().stream()
                .anyMatch(other -> other.holder().equals(lock.holder())
                        && (isSameGrant(other, before) || !served.names().contains(other.name())));
        boolean overtakes = before.locks().waitersFor(lock.name()).stream()
                .anyMatch(waiter ->
                        waiter.arrival() < served.arrival() && after.locks().isWaiting(waiter.request()));
        require(holdsOthers || !overtakes, () -> "R13: granted ahead of an earlier waiter: " + lock);
    }

    private static boolean isHeldBy(LockName name, LockHolder holder, CoordinatorState state) {
        Lock lock = state.locks().find(name);
        return lock != null && lock.holder().equals(holder);
    }

    /** Every wait leads to another holder, so the queue alone never causes a deadlock. */
    private static void waitersAreBlocked(CoordinatorState state) {
        ReferenceBlockers blockers = new ReferenceBlockers(state.locks());
        for (LockWaiter waiter : state.locks().waiters()) {
            Set<LockName> names = blockers.of(waiter);
            require(!names.isEmpty(), () -> "R13: waits for free locks: " + waiter);
            require(
                    names.stream().noneMatch(name -> isHeldBy(name, waiter.holder(), state)),
                    () -> "R13: waits for itself: " + waiter);
            require(state.now().isBefore(waiter.until()), () -> "R13: waits beyond its time: " + waiter);
        }
    }
}
