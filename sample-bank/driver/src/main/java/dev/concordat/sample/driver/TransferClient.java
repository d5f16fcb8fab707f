package dev.concordat.sample.driver;

import java.net.URI;
import java.time.Duration;
import java.util.Map;

/** Sends one attempt of a transfer and classifies the response. Thread-safe. */
public final class TransferClient {

    private final JsonClient client = new JsonClient(Duration.ofSeconds(20));
    private final URI transfers;

    /** Creates a client for the transfer service with this base URL. */
    public TransferClient(URI transferService) {
        this.transfers = transferService.resolve("/transfers");
    }

    /** Sends one attempt. All attempts of a transfer must use the same key. */
    public TransferReply send(String body, String key) {
        JsonClient.Response response = client.post(transfers, Map.of("Idempotency-Key", key), body);
        String type = response.text("type");
        if (response.status() == 201) {
            return new TransferReply.Acknowledged(response.text("transaction"));
        }
        if (type.endsWith(":insufficient-funds")) {
            return new TransferReply.Refused();
        }
        return type.endsWith(":transaction-aborted")
                ? new TransferReply.Aborted()
                : new TransferReply.Unsettled(
                        response.status() == 0 ? response.failure() : response.status() + " " + type);
    }
}
