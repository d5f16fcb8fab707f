package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.internal.support.BuilderPair;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.cookie.CookieStore;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.nio.PoolingAsyncClientConnectionManager;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.HttpRequestInterceptor;
import org.apache.hc.core5.pool.ConnPoolControl;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.HttpComponentsClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.reactive.HttpComponentsClientHttpConnectorBuilder;

/** Raises the default limits of the Apache clients that Spring Boot builds: 5 connections per host, and 25 in all. */
public final class HttpComponentsBuilders {

    private HttpComponentsBuilders() {}

    /** Returns the builder of the classic client for transactions; {@code configured} supplies the other client. */
    public static HttpComponentsClientHttpRequestFactoryBuilder forTransactions(
            HttpComponentsClientHttpRequestFactoryBuilder builder, Supplier<?> configured) {
        return builder.withConnectionManagerCustomizer(pool -> {
                    // The pool's builder has no getters.
                    try (PoolingHttpClientConnectionManager chosen = pool.build()) {
                        raiseDefaults(chosen, pool::setMaxConnPerRoute, pool::setMaxConnTotal);
                    }
                })
                .withHttpClientCustomizer(
                        client -> client.setDefaultCookieStore(cookiesOf((HttpClient) configured.get())));
    }

    /** Returns the builders of both asynchronous clients. */
    public static BuilderPair<HttpComponentsClientHttpConnectorBuilder> pair(
            HttpComponentsClientHttpConnectorBuilder builder) {
        // Spring Boot's connector gives no request a store of its own, so the first request has its client's.
        AtomicReference<@Nullable CookieStore> cookies = new AtomicReference<>();
        HttpRequestInterceptor shareCookies = (request, body, context) -> {
            HttpClientContext call = HttpClientContext.cast(context);
            cookies.compareAndSet(null, call.getCookieStore());
            call.setCookieStore(cookies.get());
        };
        HttpComponentsClientHttpConnectorBuilder sharing =
                builder.withHttpClientCustomizer(client -> client.addRequestInterceptorFirst(shareCookies));
        return new BuilderPair<>(sharing, sharing.withConnectionManagerCustomizer(pool -> {
            try (PoolingAsyncClientConnectionManager chosen = pool.build()) {
                raiseDefaults(chosen, pool::setMaxConnPerRoute, pool::setMaxConnTotal);
            }
        }));
    }

    private static void raiseDefaults(ConnPoolControl<?> chosen, IntConsumer perRoute, IntConsumer total) {
        if (chosen.getDefaultMaxPerRoute() == PoolingHttpClientConnectionManager.DEFAULT_MAX_CONNECTIONS_PER_ROUTE) {
            perRoute.accept(BuilderPair.MAX_CONNECTIONS);
        }
        if (chosen.getMaxTotal() == PoolingHttpClientConnectionManager.DEFAULT_MAX_TOTAL_CONNECTIONS) {
            total.accept(BuilderPair.MAX_CONNECTIONS);
        }
    }

    /** A client has no getter for its store, but puts it into the context before it finds that a request has no host. */
    private static @Nullable CookieStore cookiesOf(HttpClient client) {
        HttpClientContext context = HttpClientContext.create();
        HttpGet unroutable = new HttpGet("/");
        // In case the application's route planner supplies a host.
        unroutable.cancel();
        try {
            client.execute(unroutable, context, response -> response);
        } catch (IOException | RuntimeException expected) {
            // Nothing was sent.
        }
        return context.getCookieStore();
    }
}
