package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.http.HttpRequest;
import org.springframework.web.client.RestClient;

/**
 * Reports every exception of a {@code RestClient} call, including those that its observation misses. It decorates each step of
 * the fluent API, from the builder to the method that returns the result. Thread-safe.
 */
final class WatchedRestClient implements InvocationHandler {

    private final Object target;

    /** The request that each thread is executing, because a request's specification may be reused. */
    private final Map<Thread, HttpRequest> executing;

    private WatchedRestClient(Object target, Map<Thread, HttpRequest> executing) {
        this.target = target;
        this.executing = executing;
    }

    static boolean isDecorated(Object step) {
        return TransparentProxy.hasHandler(step, WatchedRestClient.class);
    }

    /** Decorates Spring's own client or builder. Returns any other object unchanged. */
    static Object decorate(Object step) {
        return switch (step.getClass().getName()) {
            case "org.springframework.web.client.DefaultRestClient" ->
                proxy(RestClient.class, step, new ConcurrentHashMap<>());
            case "org.springframework.web.client.DefaultRestClientBuilder" ->
                proxy(RestClient.Builder.class, step, new ConcurrentHashMap<>());
            default -> step;
        };
    }

    private static Object proxy(Class<?> type, Object step, Map<Thread, HttpRequest> executing) {
        return TransparentProxy.of(type, new WatchedRestClient(step, executing), UndeclaredExceptions::record);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (arguments != null && method.getName().equals("equals")) {
            // Boot's test support finds a mock server by the builder that it has customized.
            return proxy == arguments[0] || target == arguments[0];
        }
        if (target instanceof RestClient.Builder builder && method.getName().equals("build")) {
            // A copy would end Spring's sharing of the builder's lists with its clients, so an intact builder is
            // changed in place. That is safe in concurrent builds, because all write equivalent values.
            RestClient.Builder intact = FallbackInterceptor.restore(builder);
            RestClients.observeOnlyOuterInterceptors(intact);
            return decorate(intact.build());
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

    private Object decorateResult(Object result) {
        if (result instanceof RestClient.RequestBodyUriSpec specification) {
            Map<Thread, HttpRequest> requests = new ConcurrentHashMap<>();
            var unused = specification.httpRequest(request -> requests.put(Thread.currentThread(), request));
            return proxy(RestClient.RequestBodyUriSpec.class, result, requests);
        }
        return result instanceof RestClient.ResponseSpec
                ? proxy(RestClient.ResponseSpec.class, result, executing)
                : decorate(result);
    }
}
