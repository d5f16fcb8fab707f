package dev.concordat.participant.internal.http;

import java.net.http.HttpClient;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Detects a client in which a customizer has enabled redirects again, after the starter had Spring Boot disable them. */
final class ClientRedirects {

    private ClientRedirects() {}

    /** Returns whether the client of a request factory or connector follows redirects. Its libraries are optional. */
    static boolean areFollowed(Object factory) {
        Object client = Fields.read(factory, "httpClient");
        if (client instanceof HttpClient jdk) {
            return jdk.followRedirects() != HttpClient.Redirect.NEVER;
        }
        boolean jetty = Boolean.TRUE.equals(Fields.read(client, "followRedirects"));
        boolean reactor = Fields.read(client, "config", "followRedirectPredicate") != null;
        return jetty || reactor || apache(client == null ? Fields.read(factory, "client") : client);
    }

    private static boolean apache(@Nullable Object client) {
        return !Boolean.FALSE.equals(Fields.read(client, "defaultConfig", "redirectsEnabled"))
                && ExecChains.handlersOf(client).stream()
                        .flatMap(handler -> Stream.ofNullable(Fields.read(handler, "redirectStrategy")))
                        .anyMatch(strategy -> !strategy.getClass().getName().startsWith("org.springframework.boot."));
    }
}
