package dev.concordat.participant.internal.threads;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.CallSites;
import dev.concordat.participant.internal.context.ThreadBinding;
import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;

/**
 * Applies the rules of {@link Subscriptions} to {@code subscribe(CoreSubscriber)} and {@code connect()}, which bypass Reactor's
 * subscription hook. Only an operator that was decorated at its assembly sees them.
 */
final class DirectSubscriptions {

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final Set<String> METHODS = Set.of("subscribe", "connect", "autoConnect");

    /** A direct subscription reaches its first operator within a few frames. Deeper ones belong to operators. */
    private static final int MAX_FRAMES = 16;

    private static final Function<? super Publisher<Object>, ? extends Publisher<Object>> DECORATOR =
            Operators.<Object, Object>liftPublisher((operator, subscriber) -> intercept(subscriber));

    private DirectSubscriptions() {}

    /** Decorates an operator that a transaction assembles. */
    static Publisher<Object> decorateInScope(Publisher<Object> operator) {
        return ThreadBinding.propagatedScope() != null ? decorate(operator) : operator;
    }

    /** Decorates any other operator. It slows down every pipeline, so only strict mode does it. */
    static Publisher<Object> decorateOutsideScope(Publisher<Object> operator) {
        return ThreadBinding.propagatedScope() == null ? decorate(operator) : operator;
    }

    /** A callable source runs on the subscribing thread, and its {@code block()} must keep working on an event loop. */
    private static Publisher<Object> decorate(Publisher<Object> operator) {
        return operator instanceof Callable ? operator : DECORATOR.apply(operator);
    }

    private static CoreSubscriber<? super Object> intercept(CoreSubscriber<? super Object> subscriber) {
        BranchScope scope = ThreadBinding.propagatedScope();
        if (scope == null || subscriber.currentContext().hasKey(BranchScope.CONTEXT_KEY)) {
            return subscriber;
        }
        Optional<StackFrame> caller = applicationCaller();
        if (caller.isPresent() && scope.policy().joinsSubscriptions()) {
            return ScopedSubscriber.unawaited(subscriber, scope);
        }
        caller.ifPresent(Subscriptions::warn);
        return subscriber;
    }

    /** Returns the application's frame, if it has called one of the subscribing methods. */
    private static Optional<StackFrame> applicationCaller() {
        return STACK.walk(stack -> {
            Iterator<StackFrame> frames = stack.dropWhile(frame -> !isReactor(frame))
                    .limit(MAX_FRAMES)
                    .iterator();
            boolean subscribes = false;
            while (frames.hasNext()) {
                StackFrame frame = frames.next();
                if (!isReactor(frame)) {
                    return subscribes && !CallSites.isFramework(frame.getDeclaringClass())
                            ? Optional.of(frame)
                            : Optional.empty();
                }
                subscribes = METHODS.contains(frame.getMethodName());
            }
            return Optional.empty();
        });
    }

    private static boolean isReactor(StackFrame frame) {
        return frame.getClassName().startsWith("reactor.core.");
    }
}
