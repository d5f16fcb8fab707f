package dev.concordat.participant.internal.spring.boot;

import dev.concordat.participant.internal.adapter.springweb.NonRedirectingRequestFactory;
import dev.concordat.participant.internal.adapter.springweb.RequestFactoryBuilders;
import dev.concordat.participant.internal.support.BuilderPair;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.http.client.ClientHttpRequestFactory;

/** Builds each request factory in two variants: with the application's settings, and for the calls of global transactions. */
public record NonRedirectingFactoryBuilder(ClientHttpRequestFactoryBuilder<?> builder)
        implements ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> {

    @Override
    public ClientHttpRequestFactory build(@Nullable HttpClientSettings settings) {
        BuilderPair<? extends ClientHttpRequestFactoryBuilder<?>> builders = RequestFactoryBuilders.pair(builder);
        ClientHttpRequestFactory configured = builders.configured().build(settings);
        HttpClientSettings effective = settings == null ? HttpClientSettings.defaults() : settings;
        boolean follow = effective.redirects() != HttpRedirects.DONT_FOLLOW;
        if (!follow && !builders.prefersSecondClient()) {
            return new NonRedirectingRequestFactory(configured, () -> configured, false);
        }
        HttpClientSettings withoutRedirects = effective.withRedirects(HttpRedirects.DONT_FOLLOW);
        return new NonRedirectingRequestFactory(
                configured, () -> builders.transactional().build(withoutRedirects), follow);
    }

    @Override
    public ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> withCustomizer(
            Consumer<ClientHttpRequestFactory> customizer) {
        return new NonRedirectingFactoryBuilder(builder.withCustomizer(customizer::accept));
    }

    @Override
    public ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> withCustomizers(
            Collection<Consumer<ClientHttpRequestFactory>> customizers) {
        return new NonRedirectingFactoryBuilder(
                builder.withCustomizer(factory -> customizers.forEach(each -> each.accept(factory))));
    }
}
