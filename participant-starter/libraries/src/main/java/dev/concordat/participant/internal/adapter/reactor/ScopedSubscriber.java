package dev.concordat.participant.internal.adapter.reactor;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.BranchScope.Binding;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CorePublisher;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Replaces a subscriber's context, and binds the thread for each call to the source ({@code upstream}) and to the subscriber
 * ({@code downstream}). Every operator has one, so each signal adds only one frame to the stack.
 */
final class ScopedSubscriber implements CoreSubscriber<Object>, Subscription {

    private final CoreSubscriber<? super Object> target;
    private final Context context;
    private final Supplier<Binding> upstream;
    private final Supplier<Binding> downstream;
    private Subscription subscription = Operators.emptySubscription();
    private @Nullable CapturedContext task;
    private boolean unobserved;

    ScopedSubscriber(
            CoreSubscriber<? super Object> target,
            Context context,
            Supplier<Binding> upstream,
            Supplier<Binding> downstream) {
        this.target = target;
        this.context = context;
        this.upstream = upstream;
        this.downstream = downstream;
    }

    /** Makes the decision wait until the subscription ends; {@code unobserved} is whether no caller receives its failure. */
    void track(boolean unobserved) {
        this.task = CapturedContext.capture(target instanceof Future ? Delivery.PIPELINE : Delivery.NONE)
                .orElse(null);
        this.unobserved = unobserved;
    }

    /** Stops the decision's wait. */
    private void end() {
        if (task != null) {
            task.drop();
        }
    }

    void subscribeTo(CorePublisher<Object> source) {
        try (Binding binding = upstream.get()) {
            if (context.hasKey(BranchScope.CONTEXT_KEY)) {
                subscribeInScope(source);
            } else {
                source.subscribe(this);
            }
        }
    }

    /** {@code ReactorCaller} recognizes a participating pipeline by this frame. */
    private void subscribeInScope(CorePublisher<Object> source) {
        source.subscribe(this);
    }

    @Override
    public Context currentContext() {
        return context;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        this.subscription = subscription;
        try (Binding binding = upstream.get()) {
            target.onSubscribe(this);
        }
    }

    @Override
    public void request(long count) {
        try (Binding binding = upstream.get()) {
            subscription.request(count);
        }
    }

    @Override
    public void cancel() {
        try (Binding binding = upstream.get()) {
            subscription.cancel();
        } finally {
            end();
        }
    }

    @Override
    public void onNext(Object value) {
        try (Binding binding = downstream.get()) {
            target.onNext(value);
        }
    }

    @Override
    public void onError(Throwable failure) {
        if (unobserved && task != null) {
            task.onUncaughtFailure(failure);
        } else if (target instanceof Future && task != null) {
            task.onFailure(failure);
        }
        try (Binding binding = downstream.get()) {
            target.onError(failure);
        } finally {
            end();
        }
    }

    @Override
    public void onComplete() {
        try (Binding binding = downstream.get()) {
            target.onComplete();
        } finally {
            end();
        }
    }
}
