package dev.concordat.participant.internal.adapter.okhttp;

import dev.concordat.participant.propagation.OkHttpPropagation;
import java.util.function.Supplier;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/** Adds propagation to {@code OkHttpClient} beans and their builders. Proxies and mocks are left unchanged, and a subclass is rejected. */
public final class OkHttpBeanPostProcessor implements BeanPostProcessor, PriorityOrdered {

    private final Supplier<OkHttpPropagation> propagation;

    public OkHttpBeanPostProcessor(Supplier<OkHttpPropagation> propagation) {

        this.propagation = propagation;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof OkHttpClient.Builder builder && isPlain(builder.build())) {
            return propagation.get().addTo(builder);
        }
        if (bean instanceof OkHttpClient && isOwnSubclass(bean)) {
            throw new IllegalStateException("The bean '" + name + "' is rejected, because a subclass"
                    + " of OkHttpClient cannot carry a global transaction. Declare a plain OkHttpClient");
        }
        return bean instanceof OkHttpClient client && isPlain(client)
                ? propagation.get().addTo(client.newBuilder()).build()
                : bean;
    }

    private static boolean isOwnSubclass(Object client) {
        return client.getClass() != OkHttpClient.class
                && !AopUtils.isAopProxy(client)
                && !client.getClass().getName().contains("$MockitoMock$");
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
