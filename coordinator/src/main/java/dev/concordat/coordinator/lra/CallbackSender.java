package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.dispatch.http.GatewaySettings;
import dev.concordat.coordinator.dispatch.http.TextClient;
import dev.concordat.coordinator.security.AllowedUrls;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends callbacks over HTTP. */
final class CallbackSender implements AutoCloseable {

    private final GatewaySettings settings;
    private final AllowedUrls allowed;
    private @Nullable TextClient client;

    CallbackSender(GatewaySettings settings, AllowedUrls allowed) {
        this.settings = settings;
        this.allowed = allowed;
    }

    /** Creates the client on first use, so that a cluster without LRAs does not start its threads. */
    private synchronized TextClient client() {
        if (client == null) {
            client = new TextClient("lra", settings, allowed);
        }
        return client;
    }

    @Override
    public synchronized void close() throws IOException {
        if (client != null) {
            client.close();
        }
    }

    CallbackResult send(LraTree tree, LraCallback callback) {
        String prefix = callback.relation().wireName() + ": ";
        return switch (request(callback, headers(tree, callback))) {
            case TextClient.Response response ->
                new CallbackResult(
                        CallbackResult.interpret(callback, response.status(), response.body()),
                        prefix + "HTTP " + response.status(),
                        statusUrl(callback, response));
            // A Location may name an instance that is gone for good, so the call is repeated if it is unreachable.
            case TextClient.Failure failure ->
                new CallbackResult(
                        (callback.isCompleteOrCompensate() || callback.queriesLocation()) && !failure.mayHaveArrived()
                                ? CallbackResult.Kind.NOT_RECEIVED
                                : CallbackResult.Kind.UNFINISHED,
                        prefix + failure.reason(),
                        null);
        };
    }

    private TextClient.Result request(LraCallback callback, Map<String, String> headers) {
        return switch (callback.relation()) {
            case COMPLETE, COMPENSATE, LEAVE -> client().send("PUT", callback.url(), headers, "");
            case AFTER ->
                client().send(
                                "PUT",
                                callback.url(),
                                headers,
                                callback.lra().status().wireName());
            case STATUS -> client().send("GET", callback.url(), headers, null);
            case FORGET -> client().send("DELETE", callback.url(), headers, null);
        };
    }

    private static Map<String, String> headers(LraTree tree, LraCallback callback) {
        Lra lra = callback.lra();
        Map<String, String> headers = new HashMap<>();
        headers.put(callback.relation() == Relation.AFTER ? LraHeaders.ENDED : LraHeaders.CONTEXT, tree.url(lra.id()));
        headers.put(LraHeaders.RECOVERY, tree.recoveryUrl(callback.participant()));
        if (lra.parent() != null) {
            headers.put(LraHeaders.PARENT, tree.url(lra.parent()));
        }
        if (!callback.participant().data().isEmpty()) {
            headers.put(LraHeaders.PARTICIPANT_DATA, callback.participant().data());
        }
        return headers;
    }

    /** Returns the {@code Location} of a 202 response, or null if it cannot be called. */
    private @Nullable String statusUrl(LraCallback callback, TextClient.Response response) {
        String location = response.location();
        if (response.status() != 202 || location == null || location.isEmpty()) {
            return null;
        }
        try {
            String url = URI.create(callback.url()).resolve(location).toString();
            return LraLimit.LINK.allows(url.length()) && allowed.refusalOfLink(url) == null ? url : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }
}
