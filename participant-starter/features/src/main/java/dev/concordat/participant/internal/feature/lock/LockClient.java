package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.CoordinatorTransport;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TimedLockRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionLocksRequest;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.WaitsResponse;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends the requests for locks and deadlock detection. Each of them may be repeated. Thread-safe. */
public final class LockClient {

    /** The time for the coordinators' work, in addition to any wait for a lock. */
    private static final Duration BUDGET = Duration.ofSeconds(5);

    private static final Duration REPORT_BUDGET = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Characters that may change a path, or make it invalid, when a proxy decodes them. */
    private static final Pattern UNSAFE_IN_PATH = Pattern.compile("[^A-Za-z0-9:@._-]");

    private final CoordinatorTransport transport;
    private final Json json = Json.wire();

    public LockClient(CoordinatorClient cluster) {
        this.transport = cluster.transport();
    }

    /**
     * A coordinator's response.
     *
     * @param problem the slug of the problem type; empty for a success, {@link #NO_RESPONSE} if no node responded
     * @param reason the abort reason of {@code transaction-aborted}
     * @param token the fencing token of a timed lock
     * @param holder the holder of a timed lock
     */
    public record Reply(String problem, String reason, String detail, long token, String holder) {

        /** The request may or may not have taken effect. */
        public static final String NO_RESPONSE = "no-response";

        /** Whether the request succeeded. */
        public boolean isOk() {
            return problem.isEmpty();
        }
    }

    /** Acquires transaction locks; {@code request} builds the body for the wait that remains, which is null for none. */
    public Reply acquire(
            TransactionId transaction,
            Map<String, String> headers,
            Duration maxWait,
            Function<@Nullable Duration, TransactionLocksRequest> request)
            throws InterruptedException {
        return put("/v1/transactions/" + transaction + "/locks", headers, maxWait, request);
    }

    /** Enlists a branch in a transaction that a lock request has begun. */
    public Reply enlist(TransactionId transaction, BranchRequest branch) {
        return reply(
                transport.send("POST", "/v1/transactions/" + transaction + "/branches", json.write(branch), BUDGET));
    }

    /** Acquires a timed lock. */
    public Reply acquire(LockName name, String holder, Duration ttl, Duration maxWait) throws InterruptedException {
        return put(pathOf(name), Map.of(), maxWait, remaining -> new TimedLockRequest(holder, ttl, null, remaining));
    }

    /** Renews a timed lock. With its token, a late duplicate cannot acquire it again. */
    public Reply renew(LockName name, String holder, Duration ttl, long token) {
        return sendUninterruptibly("PUT", pathOf(name), json.write(new TimedLockRequest(holder, ttl, token, null)));
    }

    /** Releases a timed lock. */
    public Reply release(LockName name, long token) {
        String path = pathOf(name);
        return sendUninterruptibly("DELETE", path + (path.contains("?") ? "&" : "?") + "token=" + token, null);
    }

    /** Reads a lock. */
    public Reply find(LockName name) {
        return reply(transport.send("GET", pathOf(name), null, BUDGET));
    }

    /** Puts the name in the query if a proxy could alter it in the path. */
    private static String pathOf(LockName name) {
        return UNSAFE_IN_PATH.matcher(name.value()).find()
                ? "/v1/lock?name=" + URLEncoder.encode(name.value(), StandardCharsets.UTF_8)
                : name.path();
    }

    /** A cancelled task must still be able to release its lock. */
    private Reply sendUninterruptibly(String method, String path, @Nullable String body) {
        return LockThreads.uninterruptibly(() -> {
            RequestResult result = transport.send(method, path, body, BUDGET);
            if (!(result instanceof RequestResult.Responded) && Thread.interrupted()) {
                throw new InterruptedException();
            }
            return reply(result);
        });
    }

    /**
     * An acquisition is not hedged: a node that waits is expected to be slow, and a duplicate that arrives after the release
     * would acquire a timed lock again. It moves to the next node only after a failure.
     */
    private Reply put(
            String path, Map<String, String> headers, Duration maxWait, Function<@Nullable Duration, ?> request)
            throws InterruptedException {
        // A request that is sent and then cancelled may still be granted.
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long deadline = System.nanoTime() + maxWait.toNanos();
        for (int nodeOffset = 0; ; nodeOffset++) {
            Duration remaining =
                    Duration.ofMillis(Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
            String body = json.write(request.apply(remaining.isZero() ? null : remaining));
            RequestResult result =
                    transport.sendAndWait(nodeOffset, "PUT", path, headers, body, remaining.plus(BUDGET));
            boolean exhausted =
                    nodeOffset >= transport.nodeCount() - 1 && System.nanoTime() - deadline > BUDGET.toNanos();
            boolean lasting = result instanceof RequestResult.NotDelivered rejected && rejected.lasting();
            if (result instanceof RequestResult.Responded || lasting || exhausted) {
                return reply(result);
            }
            TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
        }
    }

    private Reply reply(RequestResult result) {
        if (!(result instanceof RequestResult.Responded response)) {
            return new Reply(Reply.NO_RESPONSE, "", result.toString(), 0, "");
        }
        try {
            JsonValue body = response.body().isBlank() ? JsonValue.MISSING : json.tree(response.body());
            return new Reply(
                    response.status() < 300
                            ? ""
                            : ProblemType.slugOf(body.path("type").asString("")),
                    body.path("reason").asString(""),
                    body.path("detail").asString(""),
                    body.path("token").asLong(0),
                    body.path("holder").asString(""));
        } catch (JsonException malformed) {
            return new Reply(Reply.NO_RESPONSE, "", "the response is not JSON: " + malformed.getMessage(), 0, "");
        }
    }

    /**
     * Reports lock waits.
     *
     * @return the response, which is one without news if no node responded; empty if the coordinators reject the report
     */
    public Optional<WaitsResponse> report(WaitsRequest report) {
        RequestResult result = transport.send("POST", WaitsRequest.PATH, json.write(report), REPORT_BUDGET);
        if (!(result instanceof RequestResult.Responded response)) {
            return Optional.of(new WaitsResponse(List.of(), List.of(), WaitsRequest.NO_RECEIPT));
        }
        return response.status() == 200
                ? Optional.of(json.read(response.body(), WaitsResponse.class))
                : Optional.empty();
    }
}
