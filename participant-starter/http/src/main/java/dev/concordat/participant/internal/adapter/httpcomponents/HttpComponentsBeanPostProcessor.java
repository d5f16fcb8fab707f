package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.propagation.HttpComponentsPropagation;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.hc.client5.http.async.HttpAsyncClient;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Adds propagation to the beans of Apache's classic and asynchronous clients. */
public final class HttpComponentsBeanPostProcessor implements BeanPostProcessor {

    private final Supplier<HttpComponentsPropagation> propagation;

    public HttpComponentsBeanPostProcessor(Supplier<HttpComponentsPropagation> propagation) {

        this.propagation = propagation;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        boolean async = bean instanceof HttpAsyncClient;
        if (!(async || bean instanceof HttpClient) || !isApaches(bean)) {
            return bean;
        }
        List<Object> handlers = ExecChains.handlersOf(bean);
        if (handlers.stream().noneMatch(HttpComponentsBeanPostProcessor::isOurs)) {
            insert(name, handlers, handlersToAdd(async));
            ExecChains.replace(bean, handlers);
        }
        if (bean instanceof CloseableHttpAsyncClient client) {
            return new AsyncClientWrapper(client);
        }
        return bean instanceof CloseableHttpClient client ? new ClassicClientWrapper(client) : bean;
    }

    /** A generated subclass is a mock or a proxy. */
    private static boolean isApaches(Object bean) {
        String type = bean.getClass().getName();
        return type.startsWith("org.apache.hc.") && !type.contains("$");
    }

    private static boolean isOurs(Object handler) {
        return handler instanceof HttpComponentsPropagation
                || handler.getClass().getPackageName().equals(HttpComponentsAdapter.class.getPackageName());
    }

    private List<Object> handlersToAdd(boolean async) {
        Object builder = async
                ? propagation.get().addTo(HttpAsyncClientBuilder.create())
                : propagation.get().addTo(HttpClientBuilder.create());
        return HttpComponentsMember.ENTRIES.get(builder) instanceof List<?> entries
                ? entries.stream()
                        .flatMap(entry -> Stream.ofNullable(HttpComponentsMember.INTERCEPTOR.get(entry)))
                        .toList()
                : List.of();
    }

    /** Puts the handlers where a builder would: first, above the cache, and below the protocol. */
    private static void insert(String name, List<Object> handlers, List<Object> added) {
        int protocol = indexOf(handlers, "ProtocolExec");
        if (protocol < 0 || added.size() != 3) {
            throw new IllegalStateException("The bean '" + name + "' is rejected, because its calls"
                    + " cannot carry a global transaction. Build it with HttpComponentsPropagation.addTo(...)");
        }
        int cache = indexOf(handlers, "CachingExec");
        handlers.add(protocol + 1, added.get(2));
        handlers.add(cache < 0 ? protocol : cache, added.get(1));
        handlers.add(0, added.get(0));
    }

    private static int indexOf(List<Object> handlers, String suffix) {
        return handlers.stream()
                .map(handler -> handler.getClass().getName().endsWith(suffix))
                .toList()
                .indexOf(true);
    }
}
