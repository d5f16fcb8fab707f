package dev.concordat.participant.internal.jdbc.pool;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.time.Duration;

/**
 * Extends a dedicated pool's short timeout for a thread in a global transaction. Phase two retries after that timeout, but a
 * branch would fail, although on a busy machine the connection is only late.
 */
final class TransactionWait {

    /** A saga's deadline may be days away. */
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final long start = System.nanoTime();

    /** Whether the current thread goes on waiting for a connection. */
    boolean continues() {
        return System.nanoTime() - start < LIMIT.toNanos()
                && BranchScope.current()
                        .filter(scope -> !scope.timeLeft().isZero())
                        .isPresent();
    }
}
