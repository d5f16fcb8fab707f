package dev.concordat.participant.internal.adapter.contextpropagation;

import dev.concordat.participant.internal.transaction.context.EnclosingTransactions;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/** Exposes the {@link EnclosingTransactions} to Micrometer's context propagation. */
public final class EnclosingTransactionsAccessor implements ThreadLocalAccessor<EnclosingTransactions> {

    @Override
    public Object key() {
        return "concordat.enclosing-transactions";
    }

    @Override
    public @Nullable EnclosingTransactions getValue() {
        return EnclosingTransactions.capture();
    }

    @Override
    public void setValue(EnclosingTransactions value) {
        EnclosingTransactions.bind(value.all());
    }

    @Override
    public void setValue() {
        EnclosingTransactions.bind(null);
    }

    @Override
    public void restore(EnclosingTransactions previous) {
        EnclosingTransactions.bind(previous.received());
    }
}
