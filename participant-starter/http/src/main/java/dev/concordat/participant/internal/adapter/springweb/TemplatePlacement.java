package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.adapter.springweb.InterceptorPlacement.Intercepting;
import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.Set;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;

/**
 * Keeps the starter's interceptor in the request factory of a {@code RestTemplate} that the application has created, as {@link
 * InterceptorPlacement} does for a builder. The bean is a proxy, which sees changes before the next request. Thread-safe.
 */
@SuppressWarnings("removal") // Applications still use RestTemplate.
final class TemplatePlacement {

    /** The methods after which the interceptor cannot stay in the request factory. */
    private static final Set<String> NEED_LIST =
            Set.of("getInterceptors", "setInterceptors", "getRequestFactory", "setBufferingPredicate");

    private final RestTemplate template;
    private final BranchPropagationInterceptor interceptor;
    private volatile boolean inList;

    TemplatePlacement(RestTemplate template, BranchPropagationInterceptor interceptor) {
        this.template = template;
        this.interceptor = interceptor;
    }

    /** A subclass can change its settings without the proxy, a mock has no factory, and the others buffer anyway. */
    static boolean appliesTo(RestTemplate template) {
        ClientHttpRequestFactory factory = template.getRequestFactory();
        return template.getClass() == RestTemplate.class
                && factory != null
                && template.getInterceptors().isEmpty()
                && !(factory instanceof BufferingClientHttpRequestFactory || factory instanceof Intercepting);
    }

    /** Adds the interceptor, and returns the proxy. */
    Object install() {
        template.setRequestFactory(new Intercepting(template.getRequestFactory(), interceptor));
        RestClients.watch(template, interceptor);
        template.getClientHttpRequestInitializers().add(0, request -> moveIfChanged());
        return TransparentProxy.ofClass(template, this::invoke, UndeclaredExceptions::record);
    }

    /** Calls no other method for a request, because Mockito would stub or verify that one on a spy. */
    private @Nullable Object invoke(MethodInvocation call) throws Throwable {
        String name = call.getMethod().getName();
        @Nullable Object[] arguments = call.getArguments();
        if (!inList && NEED_LIST.contains(name)) {
            moveToList();
        } else if (!inList
                && name.equals("setRequestFactory")
                && arguments[0] instanceof ClientHttpRequestFactory factory) {
            arguments[0] = new Intercepting(factory, interceptor);
        }
        return call.proceed();
    }

    /** Restores the interceptor at the end of the startup, as for any other template. */
    void restore() {
        if (inList) {
            moveToList();
        } else {
            moveIfChanged();
        }
    }

    /** The application may have kept a reference to the template itself. */
    private void moveIfChanged() {
        if (!inList && !(template.getRequestFactory() instanceof Intercepting)) {
            moveToList();
        }
    }

    /** In this order, a concurrent request cannot miss the interceptor. */
    private synchronized void moveToList() {
        RestClients.instrument(template, interceptor);
        if (template.getRequestFactory() instanceof InterceptingClientHttpRequestFactory chain
                && chain.getDelegate() instanceof Intercepting own) {
            template.setRequestFactory(own.delegate());
        }
        inList = true;
    }
}
