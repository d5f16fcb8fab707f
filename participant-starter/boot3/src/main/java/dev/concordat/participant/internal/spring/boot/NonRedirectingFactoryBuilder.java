package dev.concordat.participant.internal.spring.boot;

import dev.concordat.participant.internal.adapter.springweb.NonRedirectingRequestFactory;
import dev.concordat.participant.internal.adapter.springweb.RequestFactoryBuilders;
import dev.concordat.participant.internal.support.BuilderPair;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings.Redirects;
import org.springframework.http.client.ClientHttpRequestFactory;

/** Builds each request factory in two variants: with the application's settings, and for the calls of global transactions. */
public record NonRedirectingFactoryBuilder(ClientHttpRequestFactoryBuilder<?> builder)
        implements ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> {

    @Override
    public ClientHttpRequestFactory build(@Nullable ClientHttpRequestFactorySettings settings) {
        BuilderPair<? extends ClientHttpRequestFactoryBuilder<?>> builders = RequestFactoryBuilders.pair(builder);
        ClientHttpRequestFactory configured = builders.configured().build(settings);
        ClientHttpRequestFactorySettings effective =
                settings == null ? ClientHttpRequestFactorySettings.defaults() : settings;
        boolean follow = effective.redirects() != Redirects.DONT_FOLLOW;
        if (!follow && !builders.prefersSecondClient()) {
            return new NonRedirectingRequestFactory(configured, () -> configured, false);
        }
        ClientHttpRequestFactorySettings withoutRedirects = effective.withRedirects(Redirects.DONT_FOLLOW);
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
