package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.adapter.httpcomponents.ClientWrapper;
import dev.concordat.participant.internal.adapter.httpcomponents.ExecChains;
import dev.concordat.participant.internal.adapter.httpcomponents.HttpComponentsMember;
import dev.concordat.protocol.TransactionHeader;
import java.net.http.HttpClient;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.SimpleClientHttpRequestFactory;

/** Determines whether a client returns redirects instead of following them, and reports that to participants. */
public final class ClientRedirects {

    /** The types that are known to honor the redirect setting, by name because their libraries are optional. */
    private static final Set<String> SUPPORTED = Set.of(
            "org.springframework.http.client.HttpComponentsClientHttpRequestFactory",
            "org.springframework.http.client.JdkClientHttpRequestFactory",
            "org.springframework.http.client.JettyClientHttpRequestFactory",
            "org.springframework.http.client.ReactorClientHttpRequestFactory",
            "org.springframework.http.client.reactive.HttpComponentsClientHttpConnector",
            "org.springframework.http.client.reactive.JdkClientHttpConnector",
            "org.springframework.http.client.reactive.JettyClientHttpConnector",
            "org.springframework.http.client.reactive.ReactorClientHttpConnector");

    private static final String REPORTED = ";redirects=reported";

    private ClientRedirects() {}

    /** Returns whether the client of a request factory or connector is known not to follow redirects. */
    public static boolean areDisabled(Object factory) {
        // Boot's variant of this factory is a nested subclass. It has no client that a customizer could change.
        return factory.getClass().getSuperclass() == SimpleClientHttpRequestFactory.class
                || (SUPPORTED.contains(factory.getClass().getName()) && !areFollowed(factory));
    }

    /** States in the transaction header, if there is one, that the caller receives every redirect. */
    public static void markReported(HttpHeaders headers) {
        String header = headers.getFirst(TransactionHeader.NAME);
        if (header != null && !header.contains(REPORTED)) {
            // Appended, because formatting the header again would drop its signature.
            headers.set(TransactionHeader.NAME, header + REPORTED);
        }
    }

    /** A customizer may have enabled redirects again, after the starter had Spring Boot disable them. */
    private static boolean areFollowed(Object factory) {
        Object client = SpringWebMember.HTTP_CLIENT.get(factory);
        if (client instanceof HttpClient jdk) {
            return jdk.followRedirects() != HttpClient.Redirect.NEVER;
        }
        String type = factory.getClass().getSimpleName();
        if (type.startsWith("Jetty")) {
            return Boolean.TRUE.equals(SpringWebMember.JETTY_REDIRECTS.get(client));
        }
        return type.startsWith("Reactor")
                ? SpringWebMember.NETTY_REDIRECTS.get(SpringWebMember.NETTY_CONFIG.get(client)) != null
                : apache(ClientWrapper.unwrap(client));
    }

    private static boolean apache(@Nullable Object client) {
        return !Boolean.FALSE.equals(
                        HttpComponentsMember.REDIRECTS.get(HttpComponentsMember.CONFIG.getUnlessForeign(client)))
                && ExecChains.handlersOf(client).stream()
                        .flatMap(handler -> Stream.ofNullable(HttpComponentsMember.STRATEGY.getUnlessForeign(handler)))
                        .anyMatch(strategy -> !strategy.getClass().getName().startsWith("org.springframework.boot."));
    }
}
