package dev.concordat.participant.retry;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.internal.transaction.initiator.RetryVerdict;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The predicate for retrying a whole global transaction, with Spring Retry, Resilience4j or a loop. Thread-safe. */
public final class TransientFailures implements Predicate<Throwable> {

    /** Creates the predicate. */
    public TransientFailures() {}

    /**
     * Returns whether the global transaction that ended with this exception has aborted, and may succeed if it runs again. That is
     * so after a conflict or a deadlock in any of its services, and after a {@linkplain
     * GlobalTransactionAbortedException#isTransient() transient abort}. It is never so after a commit or an unknown outcome.
     *
     * @param failure the exception of the method or template that began the transaction, or a wrapper of it
     */
    public static boolean isTransient(@Nullable Throwable failure) {
        return RetryVerdict.allowsRetry(failure);
    }

    @Override
    public boolean test(Throwable failure) {
        return isTransient(failure);
    }
}
