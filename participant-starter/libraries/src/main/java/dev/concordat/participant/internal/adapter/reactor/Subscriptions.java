package dev.concordat.participant.internal.adapter.reactor;

import dev.concordat.participant.internal.detection.ReactorCaller;
import dev.concordat.participant.internal.detection.ReactorCaller.Kind;
import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.BranchScope.Binding;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.util.context.Context;

/**
 * Decides whether a Reactor subscription participates, and stores the result in its context, where its operators and inner
 * subscriptions find it without a stack walk. Reactor itself adds the scope to the context of {@code block()}.
 */
final class Subscriptions {

    static final ReactorCaller.Hooks HOOKS = new ReactorCaller.Hooks(
            Subscriber.class,
            ScopedSubscriber.class,
            Set.of(Subscriptions.class, ScopedSubscriber.class, WatchedOperators.class, ContextlessPipelines.class));

    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);
    private static final Binding UNCHANGED = () -> {};
    private static final Supplier<Binding> NO_SCOPE = Subscriptions::restoreNone;

    private static final WarnOnce WARNED = new WarnOnce();

    private Subscriptions() {}

    /** Called on the subscribing thread. */
    static ScopedSubscriber decorate(Publisher<?> source, CoreSubscriber<? super Object> target) {
        Context context = target.currentContext();
        if (context.getOrDefault(BranchScope.CONTEXT_KEY, null) instanceof BranchScope scope) {
            // If this operator drops the scope from the context, the next one must still find it on the thread.
            boolean writesContext = source.getClass().getName().endsWith("ContextWriteRestoringThreadLocals");
            Supplier<Binding> restore = () -> restore(scope);
            return new ScopedSubscriber(target, context, writesContext ? () -> pin(scope) : restore, restore);
        }
        if (context.hasKey(ThreadBinding.OUTSIDE_KEY) && ThreadBinding.propagatedScope() == null) {
            return new ScopedSubscriber(target, context, NO_SCOPE, NO_SCOPE);
        }
        BranchScope scope = BranchScope.current().orElse(null);
        return scope == null ? withoutScope(target) : inScope(target, scope);
    }

    private static ScopedSubscriber withoutScope(CoreSubscriber<? super Object> target) {
        Context context = target.currentContext().put(ThreadBinding.OUTSIDE_KEY, ThreadBinding.isOutside());
        boolean lost = Handover.lacksContext(true);
        // Any transaction may add a stage to a future, which Reactor's thread then runs.
        boolean future = target instanceof CompletableFuture;
        if (!(lost || future) || ReactorCaller.find(HOOKS).kind() != Kind.APPLICATION) {
            return new ScopedSubscriber(target, context, NO_SCOPE, NO_SCOPE);
        }
        Supplier<Binding> mark = Subscriptions::markContextless;
        return lost
                ? new ScopedSubscriber(target, context.put(ContextlessPipelines.KEY, true), mark, mark)
                : new ScopedSubscriber(target, context, NO_SCOPE, mark);
    }

    private static ScopedSubscriber inScope(CoreSubscriber<? super Object> target, BranchScope scope) {
        ReactorCaller caller = ReactorCaller.find(HOOKS);
        ScopePolicy policy = scope.policy();
        boolean application = caller.kind() == Kind.APPLICATION;
        if (!joins(caller, policy)) {
            if (application) {
                warn(caller.site());
            }
            Context context = target.currentContext().put(ThreadBinding.OUTSIDE_KEY, false);
            return new ScopedSubscriber(
                    target, context, policy.joinsSubscriptions() ? () -> UNCHANGED : Subscriptions::hide, NO_SCOPE);
        }
        Supplier<Binding> bind = caller.kind() == Kind.PIPELINE ? () -> restore(scope) : () -> pin(scope);
        ScopedSubscriber joined =
                new ScopedSubscriber(target, target.currentContext().put(BranchScope.CONTEXT_KEY, scope), bind, bind);
        if (application && !caller.waits()) {
            scope.tasks().markBackgroundPipeline();
        }
        if (caller.waits() || application) {
            joined.track(!caller.waits() && !hasErrorCallback(target));
        }

        return joined;
    }

    private static boolean joins(ReactorCaller caller, ScopePolicy policy) {
        return caller.waits()
                || switch (caller.kind()) {
                    case PIPELINE -> true;
                    case APPLICATION, FRAMEWORK -> policy.joinsSubscriptions();
                    case INFRASTRUCTURE -> false;
                };
    }

    /** Reactor's subscribers for lambdas have no getter. */
    private static boolean hasErrorCallback(Object subscriber) {
        return ReactorMember.ERROR_CALLBACK.getUnlessForeign(subscriber) != null;
    }

    /** Binds the scope as Reactor would. A shared source signals all its subscribers in the context of the first. */
    private static Binding restore(@Nullable BranchScope scope) {
        BranchScope previous = ThreadBinding.propagatedScope();
        if (previous == scope) {
            return UNCHANGED;
        }
        ThreadBinding.switchTo(scope);
        return () -> ThreadBinding.switchTo(previous);
    }

    private static Binding restoreNone() {
        return restore(null);
    }

    /** Binds the scope so that it stays on the thread when Reactor restores a context without it. */
    private static Binding pin(BranchScope scope) {

        return BranchScope.current().filter(scope::equals).isPresent()
                ? ThreadBinding.pushAgain(scope)
                : CapturedContext.beginTaskIn(scope, Delivery.NONE);
    }

    private static Binding hide() {
        BranchScope scope = ThreadBinding.propagatedScope();
        return scope == null ? UNCHANGED : ThreadBinding.pushHidden(scope);
    }

    private static Binding markContextless() {
        Binding unscoped = restore(null);
        Boolean previous = Handover.PROPAGATED_LOSS.get();
        Handover.PROPAGATED_LOSS.set(true);
        return () -> {
            Handover.PROPAGATED_LOSS.set(previous);
            unscoped.close();
        };
    }

    private static void warn(String site) {
        if (WARNED.tryAcquire(site)) {
            LOG.warn(
                    "A global transaction calls subscribe() and does not wait, so the pipeline's work on other threads is"
                            + " independent and not atomic. Call block(), remove spring.reactor.context-propagation=limited,"
                            + " or subscribe in "
                            + OptOut.METHOD + ", at={}",
                    site);
        }
    }
}
