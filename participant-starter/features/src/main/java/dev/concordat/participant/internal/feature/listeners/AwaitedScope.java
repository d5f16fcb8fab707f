package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.protocol.BranchId;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An ended scope whose callbacks wait for its outcome. */
public final class AwaitedScope {

    /** Short, because the initiator waits for the listeners, and only a service with a prepared branch receives an order. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(200);

    private static final Duration MAX_PAUSE_AFTER_DEADLINE = Duration.ofSeconds(1);

    private final BranchScope scope;
    private final ScopeCallbacks callbacks;
    private final @Nullable Branch branch;
    private final long since = System.nanoTime();
    private final Duration timeLeft;
    private long nextCheck = since;
    private volatile boolean unknownToCoordinators;

    /**
     * The branch whose outcome is that of a call.
     *
     * @param held the held branch in which the call may have written; {@code id} is then a marker
     * @param marker the marker through which the initiator waits for the listeners; null if another call has it
     */
    record Branch(
            BranchId id, @Nullable BranchId held, @Nullable BranchId marker) {}

    AwaitedScope(BranchScope scope, ScopeCallbacks callbacks, @Nullable Branch branch) {
        this.scope = scope;
        this.callbacks = callbacks;
        this.branch = branch;
        this.timeLeft = scope.timeLeft();
    }

    BranchScope scope() {
        return scope;
    }

    ScopeCallbacks callbacks() {
        return callbacks;
    }

    /** Whether the coordinators must be queried for the outcome of {@link #branch}. */
    boolean needsInquiry() {
        return branch != null && !isDecided();
    }

    BranchId branch() {
        return Objects.requireNonNull(branch).id();
    }

    Optional<BranchId> marker() {
        return Optional.ofNullable(branch).map(Branch::marker);
    }

    boolean mayHaveWrittenIn(BranchId held) {
        return branch != null && held.equals(branch.held());
    }

    boolean isDecided() {
        return scope.completion().decision().isPresent();
    }

    boolean isCommitted() {
        return scope.completion().decision().orElse(false);
    }

    /** Whether its caches may hold rows of other services, which can commit after this one has learned the decision. */
    boolean mayCacheRemoteRows() {
        return callbacks.hasEvictions() && scope.branches().calls().wasAnyOpened();
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - since);
    }

    /** Records that a coordinator has responded without an outcome. */
    void recordNoOutcome() {
        unknownToCoordinators = timeLeft.compareTo(age()) < 0;
    }

    /** Whether the outcome is still unknown this long after the deadline, and not because the coordinators are unreachable. */
    boolean isLost(Duration retention) {
        return !isDecided()
                && (branch == null || unknownToCoordinators)
                && age().compareTo(timeLeft.plus(retention)) > 0;
    }

    /** Makes a check due. Not thread-safe. */
    void requestCheck() {
        nextCheck = System.nanoTime();
    }

    /** Returns whether a check is due, and then plans the next one. The pauses grow with the wait. Not thread-safe. */
    boolean tryCheck() {
        long now = System.nanoTime();
        if (now - nextCheck < 0) {
            return false;
        }
        Duration maxPause = now - since < timeLeft.toNanos() ? MAX_PAUSE : MAX_PAUSE_AFTER_DEADLINE;
        nextCheck = now + Math.min((now - since) / 4, maxPause.toNanos());
        return true;
    }
}
