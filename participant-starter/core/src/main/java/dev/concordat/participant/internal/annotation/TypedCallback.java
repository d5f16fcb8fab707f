package dev.concordat.participant.internal.annotation;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionCallback;
import org.jspecify.annotations.Nullable;

/** The callback of an annotated method, whose result type is declared. */
public record TypedCallback<T extends @Nullable Object, E extends Throwable>(
        KeyExpression key, @Nullable Object target, GlobalTransactionCallback<T, E> delegate)
        implements GlobalTransactionCallback<T, E> {
    @Override
    public T execute(@Nullable GlobalTransaction transaction) throws E {
        return delegate.execute(transaction);
    }
}
