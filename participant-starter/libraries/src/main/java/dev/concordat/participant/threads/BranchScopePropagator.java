package dev.concordat.participant.threads;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import io.github.resilience4j.core.ContextPropagator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the transaction context to the threads of Resilience4j bulkheads. Bulkheads that are configured by Spring
 * Boot properties get it automatically; for others, set it as their {@code contextPropagator}.
 */
public final class BranchScopePropagator implements ContextPropagator<BranchScopePropagator.Carried> {

    /**
     * The context of one submitted task. The task is tracked only once it starts, because a rejection is not reported.
     */
    public static final class Carried {

        private final Supplier<BranchScope.Binding> context;
        private BranchScope.@Nullable Binding binding;

        private Carried() {
            BranchScope scope = BranchScope.current().orElse(null);
            this.context = scope == null
                    ? Handover.capture()::begin
                    : () -> CapturedContext.beginTaskIn(scope, Delivery.HIDDEN);
        }

        private void begin() {
            binding = context.get();
        }

        private void end() {
            if (binding != null) {
                binding.close();
            }
        }
    }

    /**
     * All instances are equal. Resilience4j creates one for each place that names the class, and would unbind the
     * contexts of two instances in the wrong order.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BranchScopePropagator;
    }

    @Override
    public int hashCode() {
        return BranchScopePropagator.class.hashCode();
    }

    @Override
    public Supplier<Optional<Carried>> retrieve() {
        return () -> Optional.of(new Carried());
    }

    @Override
    public Consumer<Optional<Carried>> copy() {
        return carried -> carried.ifPresent(Carried::begin);
    }

    @Override
    public Consumer<Optional<Carried>> clear() {
        return carried -> carried.ifPresent(Carried::end);
    }
}
