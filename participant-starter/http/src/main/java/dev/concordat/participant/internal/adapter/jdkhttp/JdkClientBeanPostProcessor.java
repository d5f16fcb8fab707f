package dev.concordat.participant.internal.adapter.jdkhttp;

import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagatingHttpClient;
import java.net.http.HttpClient;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Adds propagation to JDK {@code HttpClient} beans. Mocks, proxies and decorators are left unchanged. */
public final class JdkClientBeanPostProcessor implements BeanPostProcessor {

    private final Supplier<OutgoingCalls> calls;

    public JdkClientBeanPostProcessor(Supplier<OutgoingCalls> calls) {

        this.calls = calls;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof HttpClient client && bean.getClass().getName().startsWith("jdk.")
                ? new PropagatingHttpClient(client, calls.get())
                : bean;
    }
}
