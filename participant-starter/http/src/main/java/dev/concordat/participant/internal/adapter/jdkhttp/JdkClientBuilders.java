package dev.concordat.participant.internal.adapter.jdkhttp;

import dev.concordat.participant.internal.support.BuilderPair;
import java.net.http.HttpClient;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Makes the JDK clients that Spring Boot builds use HTTP/1.1 in global transactions, where they have no limit on connections. With
 * HTTP/2 they open a single connection per host, and Tomcat executes only 20 of its requests concurrently.
 */
public final class JdkClientBuilders {

    private JdkClientBuilders() {}

    /** Returns the builders of both clients; {@code customize} is the builder's {@code withHttpClientCustomizer}. */
    public static <B> BuilderPair<B> pair(B builder, BiFunction<B, Consumer<HttpClient.Builder>, B> customize) {
        AtomicReference<HttpClient.Builder> configured = new AtomicReference<>();
        return new BuilderPair<>(customize.apply(builder, configured::set), customize.apply(builder, client -> {
            client.version(HttpClient.Version.HTTP_1_1);
            // The client's builder has no getters.
            try (HttpClient copy = configured.get().build()) {
                copy.cookieHandler().ifPresent(client::cookieHandler);
            }
        }));
    }
}
