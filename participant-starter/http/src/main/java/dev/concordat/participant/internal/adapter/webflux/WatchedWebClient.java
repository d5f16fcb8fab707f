package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reports the failures of {@code WebClient} calls that no filter can see, such as those of a status handler. It decorates
 * each step of the fluent API, from the builder to the publisher that the application receives.
 */
public final class WatchedWebClient implements InvocationHandler {

    private static final List<Class<?>> STEPS = List.of(
            WebClient.Builder.class, WebClient.class, WebClient.RequestBodyUriSpec.class, WebClient.ResponseSpec.class);

    private final Object target;
    private final CallOpener calls;

    /** The result of one subscription, which filters find in Reactor's context under this class. Thread-safe. */
    public static final class Result {

        private @Nullable ApplicationCall call;

        /** Returns the call, which the first caller creates. */
        public synchronized ApplicationCall call() {
            if (call == null) {
                call = new ApplicationCall();
            }
            return call;
        }

        private synchronized void onFailure(Throwable failure) {
            if (call != null) {
                call.onFailure(failure);
            }
        }
    }

    private WatchedWebClient(Object target, CallOpener calls) {
        this.target = target;
        this.calls = calls;
    }

    /** Decorates a client, a builder or what their methods return. Returns any other object unchanged. */
    public static Object decorate(Object step, CallOpener calls) {
        if (step instanceof Mono<?> value) {
            return Mono.defer(() -> {
                Result result = new Result();
                return value.doOnError(result::onFailure).contextWrite(context -> context.put(Result.class, result));
            });
        }
        if (step instanceof Flux<?> values) {
            return Flux.defer(() -> {
                Result result = new Result();
                return values.doOnError(result::onFailure).contextWrite(context -> context.put(Result.class, result));
            });
        }
        for (Class<?> type : STEPS) {
            if (type.isInstance(step)) {
                return TransparentProxy.of(type, new WatchedWebClient(step, calls), UndeclaredExceptions::record);
            }
        }
        return step;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (arguments != null && method.getName().equals("equals")) {
            return proxy == arguments[0];
        }
        if (target instanceof WebClient.Builder builder && method.getName().equals("build")) {
            // Several threads may build from one builder, so only a copy is changed.
            return decorate(
                    builder.clone()
                            .filters(InnermostFilter::addTo)
                            .filters(chain -> RemovedFilter.update(chain, calls))
                            .build(),
                    calls);
        }
        Object result =
                AopUtils.invokeJoinpointUsingReflection(target, method, arguments == null ? new Object[0] : arguments);
        if (result == null) {
            return null;
        }
        return result == target ? proxy : decorate(result, calls);
    }
}
