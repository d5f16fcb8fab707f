package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Set;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.NameValuePair;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/** Keeps {@link CopiedHeaders} out of an Apache request. The client runs its request interceptors below every handler. */
record HttpComponentsCopiedHeaders(HttpRequest request, CopiedHeaders copies) implements InvocationHandler {

    private static final Set<String> SETTERS = Set.of("addHeader", "setHeader", "setHeaders");

    /** Removes the copies, and returns a view of the request that also removes those which are added later. */
    static <R extends HttpRequest> R remove(R request, Class<R> type, CopiedHeaders copies) {
        if (!copies.arePossible()) {
            return request;
        }
        HttpComponentsCopiedHeaders handler = new HttpComponentsCopiedHeaders(request, copies);
        handler.removeCopies();
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object result =
                AopUtils.invokeJoinpointUsingReflection(request, method, arguments == null ? new Object[0] : arguments);
        if (SETTERS.contains(method.getName())) {
            removeCopies();
        }
        return result;
    }

    private void removeCopies() {
        copies.replacement(name -> Arrays.stream(request.getHeaders(name))
                        .map(NameValuePair::getValue)
                        .map(String::valueOf)
                        .toList())
                .ifPresent(kept -> {
                    OutgoingCall.REQUEST_HEADERS.forEach(request::removeHeaders);
                    kept.forEach(request::setHeader);
                });
    }
}
