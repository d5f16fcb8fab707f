package dev.concordat.participant.internal.context;

import dev.concordat.protocol.TransactionId;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the transaction whose branch this thread is completing with application code, such as a TCC handler. That code
 * must not wait for a lock that is kept until the transaction has finished.
 */
public final class CompletingTransaction {

    private static final ThreadLocal<@Nullable TransactionId> CURRENT = new ThreadLocal<>();

    private CompletingTransaction() {}

    /** Returns the transaction that waits for this thread, if any. */
    public static Optional<TransactionId> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Runs work without which the transaction cannot finish. */
    public static <T> T call(TransactionId transaction, Supplier<T> work) {
        TransactionId outer = CURRENT.get();
        CURRENT.set(transaction);
        try {
            return work.get();
        } finally {
            CURRENT.set(outer);
        }
    }
}
