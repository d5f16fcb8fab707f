package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.dispatch.http.TextClient;
import dev.concordat.coordinator.security.AllowedUrls;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends callbacks over HTTP. */
final class CallbackSender {

    private final TextClient client;
    private final AllowedUrls allowed;

    CallbackSender(TextClient client, AllowedUrls allowed) {
        this.client = client;
        this.allowed = allowed;
    }

    CallbackResult send(LraTree tree, LraCallback callback) {
        String prefix = callback.relation().wireName() + ": ";
        return switch (request(callback, headers(tree, callback))) {
            case TextClient.Response response ->
                new CallbackResult(
                        CallbackResult.interpret(callback, response.status(), response.body()),
                        prefix + "HTTP " + response.status(),
                        statusUrl(response));
            case TextClient.Failure failure ->
                new CallbackResult(
                        callback.isCompleteOrCompensate() && !failure.mayHaveArrived()
                                ? CallbackResult.Kind.NOT_RECEIVED
                                : CallbackResult.Kind.UNFINISHED,
                        prefix + failure.reason(),
                        null);
        };
    }

    private TextClient.Result request(LraCallback callback, Map<String, String> headers) {
        return switch (callback.relation()) {
            case COMPLETE, COMPENSATE, LEAVE -> client.send("PUT", callback.url(), headers, "");
            case AFTER ->
                client.send(
                        "PUT", callback.url(), headers, callback.lra().status().wireName());
            case STATUS -> client.send("GET", callback.url(), headers, null);
            case FORGET -> client.send("DELETE", callback.url(), headers, null);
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

    private @Nullable String statusUrl(TextClient.Response response) {
        String url = response.location();
        return response.status() == 202
                        && url != null
                        && LraLimit.LINK.allows(url.length())
                        && allowed.refusalOfLink(url) == null
                ? url
                : null;
    }
}
