package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.internal.adapter.httpcomponents.HttpComponentsBuilders;
import dev.concordat.participant.internal.adapter.jdkhttp.JdkClientBuilders;
import dev.concordat.participant.internal.adapter.springweb.JettyBuilders;
import dev.concordat.participant.internal.support.BuilderPair;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.HttpComponentsClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.JdkClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.JettyClientHttpConnectorBuilder;

/** Derives the builder of the connector for global transactions, as {@code RequestFactoryBuilders} does for request factories. */
public final class ConnectorBuilders {

    private ConnectorBuilders() {}

    public static BuilderPair<? extends ClientHttpConnectorBuilder<?>> pair(ClientHttpConnectorBuilder<?> builder) {
        if (builder instanceof HttpComponentsClientHttpConnectorBuilder apache) {
            return HttpComponentsBuilders.pair(apache);
        }
        if (builder instanceof JdkClientHttpConnectorBuilder jdk) {
            return JdkClientBuilders.pair(jdk, JdkClientHttpConnectorBuilder::withHttpClientCustomizer);
        }
        return builder instanceof JettyClientHttpConnectorBuilder
                ? JettyBuilders.pair(builder)
                : new BuilderPair<>(builder, builder);
    }
}
