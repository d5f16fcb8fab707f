package dev.concordat.participant.internal.threads;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.CallSites;
import dev.concordat.participant.internal.context.ContextSnapshot;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.context.Handover;
import dev.concordat.participant.internal.context.ThreadBinding;
import java.lang.StackWalker.StackFrame;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CorePublisher;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.ParallelFlux;

/**
 * Decides whether a Reactor subscription that is made in a global transaction participates. Reactor itself adds the
 * scope to the context of {@code block()}; this class handles the subscriptions that lack it.
 */
final class Subscriptions {

    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final Set<Class<?>> PUBLISHERS = Set.of(Mono.class, Flux.class, ParallelFlux.class);

    /** The result of {@code share()}, whose own {@code block()} subscribes to the source without a context. */
    private static final String SHARED_MONO = "reactor.core.publisher.NextProcessor";

    private static final ExpiringCache<String, Boolean> WARNED =
            new ExpiringCache<>(1_000, Duration.ofDays(1), System::nanoTime);

    private Subscriptions() {}

    /** Called for every subscription in the JVM, on the subscribing thread. */
    static Publisher<Object> intercept(Publisher<Object> source) {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null || !(source instanceof CorePublisher<Object> publisher)) {
            return source;
        }
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super Object> subscriber) {
                Subscriptions.subscribe(scope, publisher, subscriber);
            }
        };
    }

    /** Marks a pipeline that a task without a context subscribes to, so that Reactor's threads do not hide that loss. */
    static Publisher<Object> markIfContextless(Publisher<Object> source) {
        return Handover.lacksContext(true) && Caller.find().application().isPresent()
                ? Flux.from(source).contextWrite(context -> context.put(ContextlessPipelines.KEY, true))
                : source;
    }

    private static void subscribe(BranchScope scope, CorePublisher<Object> source, CoreSubscriber<Object> subscriber) {
        if (subscriber.currentContext().hasKey(BranchScope.CONTEXT_KEY)) {
            forward(source, subscriber);
            return;
        }
        Caller caller = Caller.find();
        if (caller.waits()) {
            new ScopedSubscriber(subscriber, scope, ContextSnapshot.capture().orElse(null), false).subscribeTo(source);
        } else if (!scope.policy().joinsSubscriptions()) {
            caller.application().ifPresent(Subscriptions::warn);
            BranchScope.Binding hidden = ThreadBinding.pushHidden(scope);
            try {
                forward(source, subscriber);
            } finally {
                hidden.close();
            }
        } else if (caller.application().isPresent()) {
            ScopedSubscriber.unawaited(subscriber, scope).subscribeTo(source);
        } else {
            forward(source, subscriber);
        }
    }

    /** {@code Flux.from} restores the context for a publisher that is not Reactor's own, as Reactor would. */
    static void forward(CorePublisher<Object> source, CoreSubscriber<Object> subscriber) {
        Flux.from(source).subscribe(subscriber);
    }

    static void warn(StackFrame frame) {
        String site = frame.toStackTraceElement().toString();
        if (WARNED.putIfAbsent(site, true)) {
            LOG.warn(
                    "A global transaction calls subscribe() and does not wait, so the pipeline's work on other threads is"
                            + " independent and not atomic. Call block(), set concordat.strict=true, or opt out with"
                            + " GlobalTransactionContext.outside(...), at={}",
                    site);
        }
    }

    /**
     * The code that subscribes.
     *
     * @param waits whether it blocks or gets a future
     * @param application its frame; empty for an operator or a framework, whose subscriptions may outlive the transaction
     */
    private record Caller(boolean waits, Optional<StackFrame> application) {

        static Caller find() {
            return STACK.walk(stack -> {
                var frames = stack.dropWhile(frame -> !PUBLISHERS.contains(frame.getDeclaringClass()))
                        .iterator();
                boolean waits = false;
                while (frames.hasNext()) {
                    StackFrame frame = frames.next();
                    if (!PUBLISHERS.contains(frame.getDeclaringClass())
                            && !frame.getClassName().equals(SHARED_MONO)) {
                        return new Caller(
                                waits, Optional.of(frame).filter(f -> !CallSites.isFramework(f.getDeclaringClass())));
                    }
                    waits |= frame.getMethodName().equals("toFuture")
                            || frame.getMethodName().startsWith("block");
                }
                return new Caller(waits, Optional.empty());
            });
        }
    }
}
