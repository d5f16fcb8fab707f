package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.RequestTimeouts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * How to reach the coordinators.
 *
 * @param urls base addresses of the nodes; any of them answers everything
 * @param token of this service, asked for before each request; absent: none is sent
 * @param connectTimeout of one attempt
 * @param requestTimeout of one attempt, from request to answer
 * @param hedgeAfter how long a node may keep silent before the next is asked as well
 * @param tls of https addresses, asked before each request; absent: Java's own trust, and no certificate is shown
 * @param awaitsCompletion whether a commit waits for its branches, too, if that is soon
 */
public record CoordinatorSettings(
        List<URI> urls,
        @Nullable Supplier<String> token,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration hedgeAfter,
        @Nullable Supplier<SSLContext> tls,
        boolean awaitsCompletion) {
    public CoordinatorSettings {
        urls = List.copyOf(urls);
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("at least one coordinator URL is required");
        }
    }

    /** With one token for ever, without certificates, and for decisions only. */
    public CoordinatorSettings(
            List<URI> urls,
            @Nullable String token,
            Duration connectTimeout,
            Duration requestTimeout,
            Duration hedgeAfter) {
        this(urls, token == null ? null : () -> token, connectTimeout, requestTimeout, hedgeAfter, null, false);
    }

    /** As far as a request plan is concerned. */
    RequestTimeouts patience() {
        return new RequestTimeouts(urls.size(), requestTimeout, hedgeAfter);
    }
}
