package dev.concordat.participant.internal.propagation;

import dev.concordat.participant.propagation.OkHttpPropagation;
import java.util.function.Supplier;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/** Adds propagation to {@code OkHttpClient} beans and their builders. Subclasses, proxies and mocks are left unchanged. */
public record OkHttpBeanPostProcessor(Supplier<OkHttpPropagation> propagation)
        implements BeanPostProcessor, PriorityOrdered {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof OkHttpClient.Builder builder && isPlain(builder.build())) {
            return propagation.get().addTo(builder);
        }
        return bean instanceof OkHttpClient client && isPlain(client)
                ? propagation.get().addTo(client.newBuilder()).build()
                : bean;
    }

    /** An inline mock has the real class, but no protocols. */
    private static boolean isPlain(@Nullable OkHttpClient client) {
        return client != null
                && client.getClass() == OkHttpClient.class
                && !client.protocols().isEmpty();
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
