package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.TransactionHeader;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Acquires the transaction locks of one scope, and reports to callees whether its transaction holds any. */
public final class ScopeLocks implements ScopeExtension {

    private final BranchScope scope;
    private final TransactionLocks provider;
    private final Set<String> acquired = ConcurrentHashMap.newKeySet();

    /** Whether the transaction held a lock when this call began. */
    private final boolean heldByCaller;

    public ScopeLocks(BranchScope scope, TransactionLocks provider, boolean heldByCaller) {
        this.scope = scope;
        this.provider = provider;
        this.heldByCaller = heldByCaller;
    }

    static void acquire(BranchScope scope, List<String> names, @Nullable Duration maxWait) {
        scope.extension(ScopeLocks.class)
                .map(locks -> locks.provider)
                .orElse(TransactionLocks.UNAVAILABLE)
                .acquire(scope, names, maxWait);
        scope.branches().markLocked();
        recordAcquired(scope, names);
    }

    /** Records transaction locks or timed locks that the scope's own code has acquired. */
    public static void recordAcquired(BranchScope scope, List<String> names) {
        scope.extension(ScopeLocks.class).ifPresent(locks -> locks.acquired.addAll(names));
    }

    public static Set<String> acquiredIn(BranchScope scope) {
        return scope.extension(ScopeLocks.class).map(locks -> locks.acquired).orElse(Set.of());
    }

    /** Whether the transaction has acquired a lock: in this scope, in a call that has returned to it, or before its own call. */
    public static boolean isAnyHeld(BranchScope scope) {
        return scope.branches().hasLocked()
                || scope.extension(ScopeLocks.class)
                        .filter(locks -> locks.heldByCaller)
                        .isPresent();
    }

    @Override
    public TransactionHeader beforeCall(TransactionHeader header) {
        return isAnyHeld(scope) ? header.withLocked(true) : header;
    }
}
