package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * Reports every exception of a {@code RestClient} call, including those that its observation misses. It decorates each step of
 * the fluent API, from the builder to the method that returns the result. Thread-safe.
 */
final class WatchedRestClient implements InvocationHandler {

    /** The methods of a builder after which the interceptor cannot stay in the request factory. */
    private static final Set<String> NEED_LIST = Set.of("requestInterceptor", "requestInterceptors", "bufferContent");

    private final Object target;
    private final InterceptorPlacement placement;

    /** The request that each thread is executing, because a request's specification may be reused. */
    private final Map<Thread, HttpRequest> executing;

    private WatchedRestClient(Object target, InterceptorPlacement placement, Map<Thread, HttpRequest> executing) {
        this.placement = placement;
        this.target = target;
        this.executing = executing;
    }

    static boolean isDecorated(Object step) {
        return TransparentProxy.hasHandler(step, WatchedRestClient.class);
    }

    /** Decorates Spring's own client or builder. Returns any other object unchanged. */
    static Object decorate(Object step) {
        return decorate(step, InterceptorPlacement.inList());
    }

    private static Object decorate(Object step, InterceptorPlacement origin) {
        return switch (step.getClass().getName()) {
            case "org.springframework.web.client.DefaultRestClient" ->
                proxy(RestClient.class, step, origin.copy(), new ConcurrentHashMap<>());
            case "org.springframework.web.client.DefaultRestClientBuilder" ->
                proxy(RestClient.Builder.class, step, origin.copy(), new ConcurrentHashMap<>());
            default -> step;
        };
    }

    /** Returns a new builder whose clients can stream outside transactions. */
    static RestClient.Builder newBuilder() {
        return (RestClient.Builder) decorate(RestClient.builder(), InterceptorPlacement.inFactory());
    }

    /** Puts the interceptor into the builder's request factory if that is possible, and returns whether it is. */
    static boolean tryAddToFactory(RestClient.Builder builder, BranchPropagationInterceptor interceptor) {
        return TransparentProxy.handlerOf(builder) instanceof WatchedRestClient watched
                && watched.placement.tryAdd((RestClient.Builder) watched.target, interceptor);
    }

    private static Object proxy(
            Class<?> type, Object step, InterceptorPlacement placement, Map<Thread, HttpRequest> executing) {
        return TransparentProxy.of(
                type, new WatchedRestClient(step, placement, executing), UndeclaredExceptions::record);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (arguments != null && method.getName().equals("equals")) {
            // Boot's test support finds a mock server by the builder that it has customized.
            return proxy == arguments[0] || target == arguments[0];
        }
        if (target instanceof RestClient.Builder builder) {
            String name = method.getName();
            Object argument = arguments == null || arguments.length == 0 ? null : arguments[0];
            if (name.equals("build")) {
                return build(builder);
            }
            if (name.equals("requestFactory") && argument instanceof ClientHttpRequestFactory factory) {
                placement.setFactory(builder, factory);
                return proxy;
            }
            if (name.equals("apply") && argument != null) {
                return apply(proxy, argument);
            }
            if (name.equals("requestFactory") || NEED_LIST.contains(name)) {
                placement.moveToList(builder);
            }
        }
        try {
            Object result = AopUtils.invokeJoinpointUsingReflection(
                    target, method, arguments == null ? new Object[0] : arguments);
            if (result == null) {
                return null;
            }
            return result == target ? proxy : decorateResult(result);
        } catch (Throwable failure) {
            HttpRequest request = executing.get(Thread.currentThread());
            if (request != null
                    && request.getAttributes().get(CallFailures.ATTRIBUTE) instanceof ApplicationCall call) {
                call.onFailure(failure);
            }
            throw failure;
        } finally {
            executing.remove(Thread.currentThread());
        }
    }

    /** Spring would pass the builder itself, whose changes the placement would miss. */
    @SuppressWarnings("unchecked")
    private static Object apply(Object proxy, Object consumer) {
        ((Consumer<Object>) consumer).accept(proxy);
        return proxy;
    }

    /**
     * A copy would end Spring's sharing of the builder's lists with its clients, so an intact builder is changed in place. That is safe
     * in concurrent builds, because all write equivalent values.
     */
    private Object build(RestClient.Builder builder) {
        if (!placement.isInList()) {
            RestClients.observe(builder, false);
            return decorate(builder.build(), placement);
        }
        RestClient.Builder intact = FallbackInterceptor.restore(builder);
        RestClients.observeOnlyOuterInterceptors(intact);
        return decorate(intact.build());
    }

    private Object decorateResult(Object result) {
        if (result instanceof RestClient.RequestBodyUriSpec specification) {
            Map<Thread, HttpRequest> requests = new ConcurrentHashMap<>();
            var unused = specification.httpRequest(request -> requests.put(Thread.currentThread(), request));
            return proxy(RestClient.RequestBodyUriSpec.class, result, placement, requests);
        }
        return result instanceof RestClient.ResponseSpec
                ? proxy(RestClient.ResponseSpec.class, result, placement, executing)
                : decorate(result, placement);
    }
}
