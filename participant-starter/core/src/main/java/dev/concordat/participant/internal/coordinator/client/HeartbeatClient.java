package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedAborts;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Sends heartbeat reports. Thread-safe. */
public final class HeartbeatClient {

    private static final int OK = 200;

    /** Leaves time for a TLS handshake on a busy machine. Later reports do not wait for this one. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration QUERY_BUDGET = Duration.ofSeconds(1);

    private final CoordinatorTransport transport;

    HeartbeatClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    /** Returns the number of nodes that {@link #broadcast} sends to. */
    public int nodeCount() {
        return transport.nodeCount();
    }

    /**
     * Sends the report to every node without blocking, so that a failed node delays no heartbeat.
     *
     * @param onAborted receives each node's response, which is empty after a failure
     */
    public void broadcast(HeartbeatReport report, Consumer<ReportedAborts> onAborted) {
        transport.broadcast(
                HeartbeatReport.PATH, Json.wire().write(report), TIMEOUT, result -> onAborted.accept(aborted(result)));
    }

    /** Whether the transaction was aborted for silence; false if no node responds in time. */
    public boolean isAbortedForSilence(HeartbeatReport.ReportedTransaction running) {
        String body = Json.wire().write(new HeartbeatReport(List.of(running), List.of()));
        return aborted(transport.send("POST", HeartbeatReport.PATH, body, QUERY_BUDGET))
                .silent()
                .contains(running.transaction());
    }

    private static ReportedAborts aborted(RequestResult result) {
        if (!(result instanceof RequestResult.Responded response) || response.status() != OK) {
            return ReportedAborts.NONE;
        }
        JsonValue body = ResponseBodies.tree(response.body());
        return new ReportedAborts(ids(body.path("aborted")), ids(body.path("silent")));
    }

    private static List<String> ids(JsonValue list) {
        return list.valueStream().map(id -> id.asString("")).toList();
    }
}
