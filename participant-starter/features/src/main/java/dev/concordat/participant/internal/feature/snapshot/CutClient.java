package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.CoordinatorTransport;
import dev.concordat.participant.internal.coordinator.client.ResponseBodies;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.GateRequest;
import dev.concordat.protocol.GateView;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Requests and releases cuts and gates, and reports snapshots. Thread-safe. */
final class CutClient {

    private static final Duration QUEUED_TIMEOUT = CutRequest.MAX_WAIT.plusSeconds(3);
    private static final Duration BUDGET = Duration.ofSeconds(2);
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;
    private static final int NOT_FOUND = 404;

    private final Json json = Json.wire();
    private final CoordinatorTransport transport;

    /** A closed gate. */
    record Gate(String path, GateView view) {}

    CutClient(CoordinatorClient cluster) {
        this.transport = cluster.transport();
    }

    /** Takes a cut. One whose response is lost stays open until its timeout. */
    CutView take(CutRequest request) throws InterruptedException {
        return read(sendQueued("POST", () -> CutRequest.PATH, request).result(), CutView.class);
    }

    /** Releases a cut in the background. If that fails, the cut ends at its timeout. */
    void release(String cut) {
        transport.sendInBackground("DELETE", CutRequest.PATH + "/" + cut, BUDGET);
    }

    /** Holds back this cluster's commits. Each attempt uses a new id, so that no gate is closed twice. */
    Gate closeGate(List<String> participants) throws InterruptedException {
        SentRequest sentRequest =
                sendQueued("PUT", () -> GateRequest.PATH + "/" + UUID.randomUUID(), new GateRequest(participants));
        return new Gate(sentRequest.path(), read(sentRequest.result(), GateView.class));
    }

    /** Opens a gate, and returns why it may have let a commit pass; empty if it has not. */
    Optional<String> openGate(Gate gate) {
        RequestResult result =
                transport.send("DELETE", gate.path() + "?token=" + gate.view().token(), null, BUDGET);
        return result instanceof RequestResult.Responded response && response.status() == NO_CONTENT
                ? Optional.empty()
                : Optional.of("cluster " + gate.view().cluster() + ": " + describe(result));
    }

    /** Sends the result of an order. Returns false only if the cut is known to have failed or ended. */
    boolean report(CutResult result) {
        return !(transport.send("POST", CutResult.PATH, json.write(result), BUDGET)
                        instanceof RequestResult.Responded response)
                || response.status() != OK
                || json.read(response.body(), CutResult.Receipt.class).needed();
    }

    private record SentRequest(String path, RequestResult result) {}

    /** Tries each node once. The request is not hedged, because the leader queues it. */
    private SentRequest sendQueued(String method, Supplier<String> paths, Object body) throws InterruptedException {
        for (int node = 0; ; node++) {
            String path = paths.get();
            RequestResult result =
                    transport.sendAndWait(node, method, path, Map.of(), json.write(body), QUEUED_TIMEOUT);
            if ((result instanceof RequestResult.Responded response && response.status() != NOT_FOUND)
                    || node + 1 >= transport.nodeCount()) {
                return new SentRequest(path, result);
            }
        }
    }

    private <T> T read(RequestResult result, Class<T> type) {
        if (!(result instanceof RequestResult.Responded response) || response.status() != OK) {
            throw new SnapshotUnavailableException(describe(result), null);
        }
        try {
            return json.read(response.body(), type);
        } catch (JsonException e) {
            throw new SnapshotUnavailableException("the coordinator's response is malformed: " + e.getMessage(), null);
        }
    }

    private static String describe(RequestResult result) {
        if (!(result instanceof RequestResult.Responded response)) {
            return "no coordinator could serve the request, as during a failover: " + result;
        }
        return ResponseBodies.decision(response).detail();
    }
}
