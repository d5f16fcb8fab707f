package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.adapter.httpcomponents.HttpComponentsBuilders;
import dev.concordat.participant.internal.adapter.jdkhttp.JdkClientBuilders;
import dev.concordat.participant.internal.support.BuilderPair;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpComponentsClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.JdkClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.JettyClientHttpRequestFactoryBuilder;

/** Derives the builder of the request factory for global transactions, without its library's default limits. */
public final class RequestFactoryBuilders {

    private RequestFactoryBuilders() {}

    /** {@code HttpURLConnection} has no limit. Reactor Netty's is 500 per host, in a pool that cannot be replaced here. */
    public static BuilderPair<? extends ClientHttpRequestFactoryBuilder<?>> pair(
            ClientHttpRequestFactoryBuilder<?> builder) {
        if (builder instanceof HttpComponentsClientHttpRequestFactoryBuilder apache) {
            AtomicReference<Object> configured = new AtomicReference<>();
            return new BuilderPair<>(
                    apache.withCustomizer(factory -> configured.set(factory.getHttpClient())),
                    HttpComponentsBuilders.forTransactions(apache, configured::get));
        }
        if (builder instanceof JdkClientHttpRequestFactoryBuilder jdk) {
            return JdkClientBuilders.pair(jdk, JdkClientHttpRequestFactoryBuilder::withHttpClientCustomizer);
        }
        return builder instanceof JettyClientHttpRequestFactoryBuilder
                ? JettyBuilders.pair(builder)
                : new BuilderPair<>(builder, builder);
    }
}
