package dev.concordat.participant.internal.context;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Acquires the transaction locks of one scope, and tracks whether its transaction holds any. Thread-safe. */
public final class ScopeLocks {

    private final BranchScope scope;
    private volatile TransactionLocks provider = TransactionLocks.UNAVAILABLE;
    private volatile boolean heldByCaller;

    ScopeLocks(BranchScope scope) {
        this.scope = scope;
    }

    /** Sets where the scope acquires locks. */
    public void setProvider(TransactionLocks provider) {
        this.provider = provider;
    }

    void acquire(List<String> names, @Nullable Duration maxWait) {
        provider.acquire(scope, names, maxWait);
        scope.branches().markLocked();
    }

    /** Records that the transaction held a lock when this call began. */
    public void markHeldByCaller() {
        heldByCaller = true;
    }

    /** Whether the transaction has acquired a lock: in this scope, in a call that has returned to it, or before its own call. */
    public boolean isAnyHeld() {
        return heldByCaller || scope.branches().hasLocked();
    }
}
