package dev.concordat.participant.retry;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.internal.transaction.initiator.RetryVerdict;
import java.lang.reflect.Method;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.resilience.retry.MethodRetryPredicate;

/** The predicate for retrying a whole global transaction, with Spring's {@code @Retryable} or any other retry library. Thread-safe. */
public final class TransientFailures implements Predicate<Throwable>, MethodRetryPredicate {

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

    @Override
    public boolean shouldRetry(Method method, Throwable failure) {
        return isTransient(failure);
    }
}
