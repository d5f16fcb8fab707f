package dev.concordat.participant.internal.adapter.reactor;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.CoreSubscriber;
import reactor.core.Scannable;
import reactor.core.publisher.ConnectableFlux;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.ParallelFlux;

/**
 * Decorates operators so that their subscribers pass through {@link Subscriptions}. Reactor restores all thread locals for each
 * signal of a lifted or foreign operator, which is slow, so the decorators report the attributes of their source instead.
 */
final class WatchedOperators {

    private WatchedOperators() {}

    /**
     * Decorates on the threads that have a scope, or on the others. The assembly hook is needed because {@code connect()} and
     * {@code subscribe(CoreSubscriber)} bypass the subscription hook.
     */
    static void install(String hook, boolean inScope) {
        Hooks.onLastOperator(hook, source -> decorate(source, inScope));
        // A callable source runs on the subscribing thread, and its block() must keep working on an event loop.
        Hooks.onEachOperator(hook, source -> source instanceof Callable ? source : decorate(source, inScope));
    }

    static void uninstall(String hook) {
        Hooks.resetOnLastOperator(hook);
        Hooks.resetOnEachOperator(hook);
    }

    private static Publisher<Object> decorate(Publisher<Object> source, boolean inScope) {
        if (BranchScope.current().isPresent() != inScope
                || source instanceof WatchedMono
                || source instanceof WatchedFlux) {
            return source;
        }

        if (source instanceof ConnectableFlux || source instanceof ParallelFlux) {
            return Operators.<Object, Object>liftPublisher(
                            (operator, subscriber) -> Subscriptions.decorate(source, subscriber))
                    .apply(source);
        }
        if (source instanceof Mono<Object> mono) {
            return new WatchedMono(mono);
        }
        return source instanceof Flux<Object> flux ? new WatchedFlux(flux) : source;
    }

    private static final class WatchedMono extends Mono<Object> implements Scannable {

        private final Mono<Object> source;

        WatchedMono(Mono<Object> source) {
            this.source = source;
        }

        @Override
        public void subscribe(CoreSubscriber<? super Object> subscriber) {
            Subscriptions.decorate(source, subscriber).subscribeTo(source);
        }

        @Override
        @SuppressWarnings("rawtypes")
        public @Nullable Object scanUnsafe(Attr key) {
            return Scannable.from(source).scanUnsafe(key);
        }
    }

    private static final class WatchedFlux extends Flux<Object> implements Scannable {

        private final Flux<Object> source;

        WatchedFlux(Flux<Object> source) {
            this.source = source;
        }

        @Override
        public void subscribe(CoreSubscriber<? super Object> subscriber) {
            Subscriptions.decorate(source, subscriber).subscribeTo(source);
        }

        @Override
        @SuppressWarnings("rawtypes")
        public @Nullable Object scanUnsafe(Attr key) {
            return Scannable.from(source).scanUnsafe(key);
        }
    }
}
