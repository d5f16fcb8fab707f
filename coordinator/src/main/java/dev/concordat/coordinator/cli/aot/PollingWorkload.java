package dev.concordat.coordinator.cli.aot;

import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.protocol.TransactionId;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Trains a node as the starter uses it: with leases, single and batched commits, and orders delivered by polls. */
final class PollingWorkload {

    private static final int BATCH_SIZE = 4;
    static final int TRANSACTIONS_PER_ROUND = BATCH_SIZE + 1;

    private static final String BRANCHES =
            "\"branches\":[{\"branch\":\"1\",\"participant\":\"polling\",\"vote\":\"prepared\"}]";

    private final ClusterClient node;
    private final Supplier<TransactionId> ids;

    /** The fields with which the next poll reports the last order. */
    private String report = "";

    PollingWorkload(ClusterClient node, Supplier<TransactionId> ids) {
        this.node = node;
        this.ids = ids;
    }

    void runRound() {
        send("PUT", "v1/participants/polling/instances/i", "{\"channel\":\"i\"}");
        send("POST", "v1/transactions/" + ids.get() + "/commit", "{\"await\":\"decision\"," + BRANCHES + "}");
        String batch = Stream.generate(ids)
                .limit(BATCH_SIZE)
                .map(id -> "{\"transaction\":\"%s\",%s}".formatted(id, BRANCHES))
                .collect(Collectors.joining(",", "{\"commits\":[", "]}"));
        send("POST", "v1/commits", batch);
        do {
            poll();
        } while (!report.isEmpty());
    }

    private void poll() {
        String request = "{\"participant\":\"polling\",\"channel\":\"i\",\"slot\":0,\"timeout\":\"PT0.01S\"%s}"
                .formatted(report);
        JsonNode order = send("POST", "v1/polls", request).path("order");
        report = order.isObject() ? ",\"order\":%s,\"results\":[%s]".formatted(order.path("id"), results(order)) : "";
    }

    private static String results(JsonNode order) {
        return order.path("branches")
                .valueStream()
                .map(call -> "{\"transaction\":%s,\"branch\":%s,\"result\":\"done\"}"
                        .formatted(call.path("transaction"), call.path("branch")))
                .collect(Collectors.joining(","));
    }

    private JsonNode send(String method, String path, String body) {
        return node.send(method, path, body).result();
    }
}
