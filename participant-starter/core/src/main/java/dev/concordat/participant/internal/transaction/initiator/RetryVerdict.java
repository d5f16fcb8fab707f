package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.support.Causes;
import dev.concordat.participant.internal.support.ExceptionMap;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** States whether the transaction that an exception has ended can be retried. Thread-safe. */
public final class RetryVerdict {

    /** Static, because retry libraries create the predicate themselves. */
    private static final ExceptionMap<RetryVerdict> VERDICTS = new ExceptionMap<>();

    /** Concurrent transactions may end with one instance, such as a constant of the application. */
    private final Map<Thread, Boolean> byThread = new WeakHashMap<>(2);

    /** The verdict for any other thread, such as one that receives the exception from a future. */
    private boolean alwaysRetry = true;

    private RetryVerdict() {}

    /** Implements the public predicate. Without a verdict, only an abort exception shows that nothing has committed. */
    public static boolean allowsRetry(@Nullable Throwable thrown) {
        return !hasUnknownOutcome(thrown)
                && VERDICTS.find(thrown).map(RetryVerdict::isRetry).orElseGet(() -> isTransientAbort(thrown));
    }

    /** Replaces the verdict of an inner transaction. The causes get it too, because libraries unwrap exceptions. */
    static void record(Throwable thrown, boolean retry) {
        for (Throwable cause : Causes.of(thrown)) {
            VERDICTS.computeIfAbsent(cause, RetryVerdict::new).set(retry);
        }
    }

    private synchronized void set(boolean retry) {
        byThread.put(Thread.currentThread(), retry);
        alwaysRetry &= retry;
    }

    private synchronized boolean isRetry() {
        return byThread.getOrDefault(Thread.currentThread(), alwaysRetry);
    }

    static boolean hasUnknownOutcome(@Nullable Throwable thrown) {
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
}
