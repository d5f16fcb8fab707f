package dev.concordat.participant.internal.http;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.util.ReflectionUtils;

/**
 * Lets a request pass through interceptors more than once on Spring 6, as it does on Spring 7. Spring 6 walks the chain
 * with a single iterator, so a repeated request skips every interceptor that has already run. A redirect would then miss
 * the load balancer, and a retry would reuse the branch of the first attempt and lose its vote. Spring has no API to
 * reposition the iterator.
 */
public final class InterceptorChain {

    private static final String SPRING_6_EXECUTION =
            "org.springframework.http.client.InterceptingClientHttpRequest$InterceptingRequestExecution";

    private InterceptorChain() {}

    /** Makes the next execution start with the interceptor. */
    public static void rewindTo(ClientHttpRequestInterceptor interceptor, ClientHttpRequestExecution execution) {
        rewind(execution, interceptor, 0);
    }

    /** Makes the next execution start after the interceptor. */
    public static void rewindToAfter(ClientHttpRequestInterceptor interceptor, ClientHttpRequestExecution execution) {
        rewind(execution, interceptor, 1);
    }

    private static void rewind(Object execution, Object interceptor, int offset) {
        if (!execution.getClass().getName().equals(SPRING_6_EXECUTION)) {
            return;
        }
        Object request = read(execution, "this$0");
        List<?> chain = (List<?>) read(request, "interceptors");
        int index = chain.indexOf(interceptor);
        if (index >= 0) {
            ReflectionUtils.setField(field(execution, "iterator"), execution, chain.listIterator(index + offset));
        }
    }

    private static Object read(Object owner, String name) {
        return Objects.requireNonNull(ReflectionUtils.getField(field(owner, name), owner), name);
    }

    private static Field field(Object owner, String name) {
        Field field = ReflectionUtils.findField(owner.getClass(), name);
        if (field == null) {
            throw new IllegalStateException("This version of spring-web is not supported: "
                    + owner.getClass().getName() + " has no field " + name);
        }
        ReflectionUtils.makeAccessible(field);
        return field;
    }
}
