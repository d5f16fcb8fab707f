package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.context.BranchScope;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;

/** Runs transactions that have an idempotency key, so that at most one per key commits. */
public interface KeyedTransactions {

    /** The initiator's steps for one call. */
    interface Steps<T extends @Nullable Object, E extends Throwable> {

        /** Begins a transaction. One that is never run needs no cleanup. */
        BranchScope begin();

        /** Runs the callback in the transaction, and completes it. */
        T run(BranchScope scope, GlobalTransactionCallback<T, E> callback) throws E;
    }

    /** The callback of an annotated method, whose result type is declared. */
    record TypedCallback<T extends @Nullable Object, E extends Throwable>(
            KeyExpression key, @Nullable Object target, GlobalTransactionCallback<T, E> delegate)
            implements GlobalTransactionCallback<T, E> {
        @Override
        public T execute(@Nullable GlobalTransaction transaction) throws E {
            return delegate.execute(transaction);
        }
    }

    /** Runs the callback in a new transaction, or returns the result of the one that has committed with the key. */
    <T extends @Nullable Object, E extends Throwable> T execute(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback, Steps<T, E> steps) throws E;

    /** Rejects a key unless the call begins a transaction; {@code active} is whether one exists. */
    static void requireOwnTransaction(GlobalTransactionOptions options, boolean active) {
        if (options.idempotencyKey() == null) {
            return;
        }
        if (options.propagation() != Propagation.REQUIRES_NEW
                && (active || options.propagation() != Propagation.REQUIRED)) {
            throw new IllegalTransactionStateException(
                    "A call with an idempotency key must begin its global transaction, but "
                            + (options.propagation() == Propagation.REQUIRED
                                    ? "it would join an existing one"
                                    : "its propagation is " + options.propagation())
                            + ". Put the key on the method that begins the transaction, or use REQUIRES_NEW to commit independently");
        }
    }
}
