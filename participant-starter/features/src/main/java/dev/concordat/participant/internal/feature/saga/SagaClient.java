package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.internal.coordinator.client.CoordinatorTransport;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CancelTurnRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends the requests that begin, extend, suspend, resume, abort and read a saga. Each of them may be repeated. Thread-safe. */
final class SagaClient {

    /** Long enough for an election. */
    private static final Duration BUDGET = Duration.ofSeconds(10);

    private static final String PATH = "/v1/transactions/";
    private static final String SAGAS = "/v1/sagas/";

    private final CoordinatorTransport transport;
    private final Json json = Json.wire();

    SagaClient(Cluster cluster) {
        this.transport = cluster.client().transport();
    }

    /**
     * A coordinator's response.
     *
     * @param status the HTTP status; 0 without a response
     * @param isUncertain whether a request without a response may have taken effect
     * @param body the view of the saga or of the enlisted branch, or the problem details
     */
    public record Reply(int status, boolean isUncertain, JsonValue body, String detail) {

        boolean isOk() {
            return status / 100 == 2;
        }

        boolean isLost() {
            return status == 0;
        }

        /** Whether the request contradicts a decision or an earlier request. */
        boolean isConflict() {
            return status == 409;
        }

        boolean isCommitted() {
            return isProblem("transaction-committed");
        }

        boolean isProblem(String slug) {
            return ProblemType.slugOf(body.path("type").asString("")).equals(slug);
        }

        boolean isNotFound() {
            return status == 404 || status == 410;
        }

        /** Returns the abort reason for a saga that cannot continue without this request. */
        public String abortReason() {
            if (isLost()) {
                return CommitReply.NothingDecided.reasonWithoutResponse(detail);
            }
            return status == 413 ? AbortHeader.TOO_LARGE : CommitReply.NothingDecided.REJECTED;
        }
    }

    Reply begin(
            TransactionId saga,
            @Nullable String name,
            @Nullable Origin origin,
            Duration timeout,
            @Nullable HeartbeatTerms heartbeat) {
        Map<String, String> headers = new HashMap<>(OriginHeader.of(origin));
        headers.putAll(headerOf(heartbeat));
        return reply(transport.send("PUT", SAGAS + saga, json.write(new BeginRequest(name, timeout)), headers, BUDGET));
    }

    private static Map<String, String> headerOf(@Nullable HeartbeatTerms heartbeat) {
        return heartbeat == null ? Map.of() : Map.of(HeartbeatTerms.HEADER, heartbeat.formatHeader());
    }

    Reply enlist(TransactionId saga, BranchRequest branch) {
        return send("POST", PATH + saga + "/branches", json.write(branch));
    }

    Reply find(TransactionId saga) {
        return send("GET", PATH + saga, null);
    }

    Reply findTurn(TransactionId saga) {
        return send("GET", SAGAS + saga, null);
    }

    Reply suspend(TransactionId saga, SuspendRequest request) {
        return send("POST", SAGAS + saga + "/suspend", json.write(request));
    }

    Reply resume(TransactionId saga, ResumeRequest request, @Nullable HeartbeatTerms heartbeat) {
        return reply(
                transport.send("POST", SAGAS + saga + "/resume", json.write(request), headerOf(heartbeat), BUDGET));
    }

    Reply cancelTurn(TransactionId saga, CancelTurnRequest request) {
        return send("POST", SAGAS + saga + "/cancel-turn", json.write(request));
    }

    /** Commits a saga whose votes are all stored, without waiting for its branches. */
    Reply commit(TransactionId saga) {
        return send("POST", PATH + saga + "/commit", json.write(new CommitRequest(null, null, null, "decision")));
    }

    /** The origin tells the abort from an operator's, also if both have the same token. */
    Reply abort(TransactionId saga, String reason, @Nullable Origin origin) {
        return reply(transport.send(
                "POST",
                PATH + saga + "/abort",
                json.write(new AbortRequest(reason, null)),
                OriginHeader.of(origin),
                BUDGET));
    }

    private Reply send(String method, String path, @Nullable String body) {
        return reply(transport.send(method, path, body, BUDGET));
    }

    private Reply reply(RequestResult result) {
        if (!(result instanceof RequestResult.Responded response)) {
            return new Reply(0, result instanceof RequestResult.Lost, JsonValue.MISSING, result.toString());
        }
        try {
            JsonValue tree = json.tree(response.body());
            return new Reply(
                    response.status(), false, tree, tree.path("detail").asString("status " + response.status()));
        } catch (JsonException malformed) {
            return new Reply(0, true, JsonValue.MISSING, "the response is not JSON: " + malformed.getMessage());
        }
    }
}
