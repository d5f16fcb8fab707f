package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.protocol.BranchId;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An ended scope whose callbacks wait for its outcome. */
public final class AwaitedScope {

    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    private final BranchScope scope;
    private final ScopeCallbacks callbacks;
    private final @Nullable Branch branch;
    private final long since = System.nanoTime();
    private long nextCheck = since;

    /**
     * The branch whose outcome is that of a call.
     *
     * @param held the held branch in which the call may have written; {@code id} is then a marker
     */
    record Branch(BranchId id, @Nullable BranchId held) {}

    AwaitedScope(BranchScope scope, ScopeCallbacks callbacks, @Nullable Branch branch) {
        this.scope = scope;
        this.callbacks = callbacks;
        this.branch = branch;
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

    /** Returns whether a check is due, and then plans the next one. The pauses grow with the wait. Not thread-safe. */
    boolean tryCheck() {
        long now = System.nanoTime();
        if (now - nextCheck < 0) {
            return false;
        }
        nextCheck = now + Math.min((now - since) / 4, MAX_PAUSE.toNanos());
        return true;
    }
}
