package dev.concordat.participant.internal.adapter.contextpropagation;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the transaction context to Micrometer's context propagation, with which the auto-configuration registers it.
 * Reactor and other libraries that capture contexts then propagate it.
 */
public final class BranchScopeAccessor implements ThreadLocalAccessor<BranchScope> {

    /** The key of the transaction scope in captured contexts. */
    public static final String KEY = BranchScope.CONTEXT_KEY;

    @Override
    public Object key() {
        return KEY;
    }

    @Override
    public @Nullable BranchScope getValue() {
        return ThreadBinding.propagatedScope();
    }

    @Override
    public void setValue(BranchScope value) {
        ThreadBinding.switchTo(value);
    }

    @Override
    public void setValue() {
        ThreadBinding.switchTo(null);
    }
}
