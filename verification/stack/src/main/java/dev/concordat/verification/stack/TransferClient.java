package dev.concordat.verification.stack;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends one attempt of a transfer and classifies the response. Thread-safe. */
public final class TransferClient {

    private final JsonMapper json = new JsonMapper();
    private final Http http = new Http(Duration.ofSeconds(20), Duration.ofSeconds(2));
    private final URI transfers;

    /** Creates a client for the transfer service with this base URL. */
    public TransferClient(URI transferService) {
        this.transfers = transferService.resolve("/transfers");
    }

    /** Sends one attempt. All attempts of a transfer must use the same key. */
    public TransferReply send(String body, String key) {
        try {
            HttpResponse<String> response =
                    http.withHeaders(Map.of("Idempotency-Key", key)).sendJson("POST", transfers, body);
            return classify(response.statusCode(), json.readTree(response.body()));
        } catch (IOException e) {
            return new TransferReply.Unsettled(e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for an answer", e);
        }
    }

    private static TransferReply classify(int status, JsonNode body) {
        String type = body.path("type").asString("");
        if (status == 201) {
            return new TransferReply.Acknowledged(body.path("transaction").asString());
        }
        if (type.endsWith(":insufficient-funds")) {
            return new TransferReply.Refused();
        }
        return type.endsWith(":transaction-aborted")
                ? new TransferReply.Aborted()
                : new TransferReply.Unsettled(status + " " + type);
    }
}
