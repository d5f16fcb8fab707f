package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Sends the requests that begin, extend and read a saga. Each of them may be repeated. Thread-safe. */
public final class SagaClient {

    /** Long enough for an election. */
    private static final Duration BUDGET = Duration.ofSeconds(10);

    private static final String PATH = "/v1/transactions/";

    private final CoordinatorTransport transport;
    private final Json json = Json.wire();

    SagaClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    /**
     * A coordinator's response.
     *
     * @param status the HTTP status; 0 without a response, in which case the request may or may not have taken effect
     * @param body the view of the saga or of the enlisted branch, or the problem details
     */
    public record Reply(int status, JsonValue body, String detail) {

        public boolean isOk() {
            return status / 100 == 2;
        }

        public boolean isLost() {
            return status == 0;
        }

        /** Whether the request contradicts a decision or an earlier request. */
        public boolean isConflict() {
            return status == 409;
        }

        public boolean isNotFound() {
            return status == 404 || status == 410;
        }

        /** Returns the abort reason for a saga that cannot continue without this request. */
        public String abortReason() {
            if (isLost()) {
                return CommitReply.NothingDecided.UNAVAILABLE;
            }
            return status == 413 ? AbortHeader.TOO_LARGE : CommitReply.NothingDecided.REJECTED;
        }
    }

    public Reply begin(TransactionId saga, @Nullable String name, Duration timeout) {
        return send("PUT", "/v1/sagas/" + saga, json.write(new BeginRequest(name, timeout)));
    }

    public Reply enlist(TransactionId saga, BranchRequest branch) {
        return send("POST", PATH + saga + "/branches", json.write(branch));
    }

    public Reply find(TransactionId saga) {
        return send("GET", PATH + saga, null);
    }

    private Reply send(String method, String path, @Nullable String body) {
        RequestResult result = transport.send(method, path, body, BUDGET);
        if (!(result instanceof RequestResult.Responded response)) {
            return new Reply(0, JsonValue.MISSING, result.toString());
        }
        try {
            JsonValue tree = json.tree(response.body());
            return new Reply(response.status(), tree, tree.path("detail").asString("status " + response.status()));
        } catch (JsonException malformed) {
            return new Reply(0, JsonValue.MISSING, "the response is not JSON: " + malformed.getMessage());
        }
    }
}
