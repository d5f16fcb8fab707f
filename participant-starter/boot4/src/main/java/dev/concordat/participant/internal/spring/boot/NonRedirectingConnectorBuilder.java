package dev.concordat.participant.internal.spring.boot;

import dev.concordat.participant.internal.adapter.webflux.ConnectorBuilders;
import dev.concordat.participant.internal.adapter.webflux.NonRedirectingConnector;
import dev.concordat.participant.internal.support.BuilderPair;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.http.client.reactive.ClientHttpConnector;

/** Builds each connector in two variants: with the application's settings, and for the calls of global transactions. */
public record NonRedirectingConnectorBuilder(ClientHttpConnectorBuilder<?> builder)
        implements ClientHttpConnectorBuilder<ClientHttpConnector> {

    @Override
    public ClientHttpConnector build(@Nullable HttpClientSettings settings) {
        BuilderPair<? extends ClientHttpConnectorBuilder<?>> builders = ConnectorBuilders.pair(builder);
        ClientHttpConnector configured = builders.configured().build(settings);
        HttpClientSettings effective = settings == null ? HttpClientSettings.defaults() : settings;
        boolean follow = effective.redirects() != HttpRedirects.DONT_FOLLOW;
        if (!follow && !builders.prefersSecondClient()) {
            return new NonRedirectingConnector(configured, () -> configured, false);
        }
        HttpClientSettings withoutRedirects = effective.withRedirects(HttpRedirects.DONT_FOLLOW);
        return new NonRedirectingConnector(
                configured, () -> builders.transactional().build(withoutRedirects), follow);
    }

    @Override
    public ClientHttpConnectorBuilder<ClientHttpConnector> withCustomizer(Consumer<ClientHttpConnector> customizer) {
        return new NonRedirectingConnectorBuilder(builder.withCustomizer(customizer::accept));
    }

    @Override
    public ClientHttpConnectorBuilder<ClientHttpConnector> withCustomizers(
            Collection<Consumer<ClientHttpConnector>> customizers) {
        return new NonRedirectingConnectorBuilder(
                builder.withCustomizer(connector -> customizers.forEach(each -> each.accept(connector))));
    }
}
