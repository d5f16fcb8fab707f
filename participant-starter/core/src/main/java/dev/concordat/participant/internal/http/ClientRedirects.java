package dev.concordat.participant.internal.http;

import dev.concordat.participant.internal.support.LibraryMember;
import java.net.http.HttpClient;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.SimpleClientHttpRequestFactory;

/** Detects a client in which a customizer has enabled redirects again, after the starter had Spring Boot disable them. */
final class ClientRedirects {

    private ClientRedirects() {}

    /** Returns whether the client of a request factory or connector follows redirects. Its libraries are optional. */
    static boolean areFollowed(Object factory) {
        if (factory instanceof SimpleClientHttpRequestFactory) {
            // It has no client that a customizer could change.
            return false;
        }
        Object client = LibraryMember.SPRING_HTTP_CLIENT.get(factory);
        if (client instanceof HttpClient jdk) {
            return jdk.followRedirects() != HttpClient.Redirect.NEVER;
        }
        String type = factory.getClass().getSimpleName();
        if (type.startsWith("Jetty")) {
            return Boolean.TRUE.equals(LibraryMember.JETTY_REDIRECTS.get(client));
        }
        return type.startsWith("Reactor")
                ? LibraryMember.REACTOR_REDIRECTS.get(LibraryMember.REACTOR_CONFIG.get(client)) != null
                : apache(client);
    }

    private static boolean apache(@Nullable Object client) {
        return !Boolean.FALSE.equals(
                        LibraryMember.APACHE_REDIRECTS.get(LibraryMember.APACHE_CONFIG.getUnlessForeign(client)))
                && ExecChains.handlersOf(client).stream()
                        .flatMap(handler -> Stream.ofNullable(LibraryMember.APACHE_STRATEGY.getUnlessForeign(handler)))
                        .anyMatch(strategy -> !strategy.getClass().getName().startsWith("org.springframework.boot."));
    }
}
