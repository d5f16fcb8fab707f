package dev.concordat.participant.internal.threads;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ContextSnapshot;
import dev.concordat.participant.internal.context.ThreadBinding;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CorePublisher;
import reactor.core.CoreSubscriber;
import reactor.util.context.Context;

/**
 * Adds the scope to a subscriber's context, and binds it for each signal. Otherwise Reactor would restore the target's own
 * context, which lacks the scope, for its callbacks and the next stages of its future.
 *
 * @param task makes the decision wait until the subscription ends; null if it does not wait
 * @param unobserved whether no caller receives the pipeline's failure
 */
record ScopedSubscriber(
        CoreSubscriber<? super Object> target,
        BranchScope scope,
        @Nullable ContextSnapshot task,
        boolean unobserved) implements CoreSubscriber<Object> {

    /** Enlists a subscription that the transaction does not block on. */
    static ScopedSubscriber unawaited(CoreSubscriber<? super Object> target, BranchScope scope) {
        // Without strict mode the decision does not wait, because released programs have endless subscriptions.
        ContextSnapshot task =
                scope.policy().strict() ? ContextSnapshot.capture().orElse(null) : null;
        return new ScopedSubscriber(target, scope, task, true);
    }

    void subscribeTo(CorePublisher<Object> source) {
        inScope(() -> Subscriptions.forward(source, this));
    }

    @Override
    public Context currentContext() {
        return target.currentContext().put(BranchScope.CONTEXT_KEY, scope);
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        target.onSubscribe(new Subscription() {
            @Override
            public void request(long count) {
                inScope(() -> subscription.request(count));
            }

            @Override
            public void cancel() {
                endAfter(subscription::cancel);
            }
        });
    }

    @Override
    public void onNext(Object value) {
        inScope(() -> target.onNext(value));
    }

    @Override
    public void onError(Throwable failure) {
        if (unobserved && task != null) {
            task.onUncaughtFailure(failure);
        }
        endAfter(() -> inScope(() -> target.onError(failure)));
    }

    @Override
    public void onComplete() {
        endAfter(() -> inScope(target::onComplete));
    }

    private void inScope(Runnable signal) {
        BranchScope.Binding binding =
                BranchScope.current().filter(scope::equals).isPresent()
                        ? ThreadBinding.pushAgain(scope)
                        : ContextSnapshot.beginTaskIn(scope);
        try {
            signal.run();
        } finally {
            binding.close();
        }
    }

    private void endAfter(Runnable signal) {
        try {
            signal.run();
        } finally {
            if (task != null) {
                task.drop();
            }
        }
    }
}
