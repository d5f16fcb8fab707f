package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.support.Causes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * States whether the transaction that an exception has ended can be retried. It is attached as a suppressed exception, because the
 * caller must get the application's own.
 */
public final class RetryVerdict extends Exception {

    private static final long serialVersionUID = 1L;

    /** An enclosing transaction may change it, and so may a later one that throws the same instance. */
    private volatile boolean retry;

    private RetryVerdict(boolean retry) {
        super(null, null, false, false);
        this.retry = retry;
    }

    @Override
    public String getMessage() {
        return retry
                ? "The global transaction has aborted, and a retry may succeed"
                : "The global transaction must not be retried";
    }

    /** Implements the public predicate. Without a verdict, only an abort exception shows that nothing has committed. */
    public static boolean allowsRetry(@Nullable Throwable thrown) {
        return !hasUnknownOutcome(thrown)
                && Causes.findSuppressed(thrown, RetryVerdict.class)
                        .findFirst()
                        .map(verdict -> verdict.retry)
                        .orElseGet(() -> isTransientAbort(thrown));
    }

    private static boolean hasUnknownOutcome(@Nullable Throwable thrown) {
        return Causes.find(thrown, UnknownOutcomeException.class).findAny().isPresent()
                || Causes.findSuppressed(thrown, UnknownOutcomeException.class)
                        .findAny()
                        .isPresent();
    }

    static boolean isTransientAbort(@Nullable Throwable thrown) {
        return Causes.find(thrown, GlobalTransactionAbortedException.class)
                .findFirst()
                .filter(GlobalTransactionAbortedException::isTransient)
                .isPresent();
    }

    /** Leaves the exception unchanged if {@link #allowsRetry} already has this result. */
    static void attach(Throwable thrown, boolean retry) {
        Causes.findSuppressed(thrown, RetryVerdict.class).forEach(earlier -> earlier.retry = retry);
        // An exception may have disabled suppression, and then one of its causes takes the verdict.
        List<Throwable> causes = hasUnknownOutcome(thrown) ? List.of() : Causes.of(thrown);
        for (Throwable cause : causes) {
            if (allowsRetry(thrown) != retry) {
                cause.addSuppressed(new RetryVerdict(retry));
            }
        }
    }
}
