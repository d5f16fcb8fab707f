package dev.concordat.participant.internal.recovery.delivery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.ClusterLookup;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CallbackRequest;
import dev.concordat.protocol.CallbackResponse;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the coordinators' callbacks (contract.md, section 3). It has its own JSON mapper, so the application's
 * JSON configuration has no effect on it.
 */
public final class Callbacks {

    /** The base path of the callbacks, relative to the participant's URL. */
    public static final String PATH = "/concordat";

    private static final Problem MALFORMED = new Problem(
            400, "invalid-request", "Malformed request", "the body must be JSON with the coordinator and its branches");

    /** What the server sends to the coordinator. */
    @SuppressWarnings("ArrayRecordComponent") // It is only written, never compared.
    public record Response(int status, String contentType, byte[] body) {}

    private final ClusterLookup clusters;
    private final @Nullable Supplier<List<String>> tokens;
    private final PhaseTwo phaseTwo;
    private final @Nullable String instance;
    private final Json json = Json.wire();

    /**
     * Creates a handler that accepts orders from the given clusters.
     *
     * @param tokens supplies, for each call, the bearer tokens of which it must carry one; null to require none
     * @param instance the name of this instance, which does not hold the open transactions of orders addressed to
     *     another
     */
    public Callbacks(
            ClusterLookup clusters,
            @Nullable Supplier<List<String>> tokens,
            PhaseTwo phaseTwo,
            @Nullable String instance) {
        this.instance = instance;
        this.clusters = clusters;
        this.tokens = tokens;
        this.phaseTwo = phaseTwo;
    }

    /**
     * Handles one callback.
     *
     * @param action {@code prepare}, {@code commit} or {@code abort}
     */
    public Response handle(String action, @Nullable String authorization, byte[] body) {
        if (!isAuthorized(authorization)) {
            return problem(new Problem(401, "unauthorized", "Unauthorized", "a bearer token is needed"));
        }
        if (body.length > Limits.MAX_BODY_BYTES) {
            return problem(new Problem(413, "too-large", "Too large", "the body may have at most 64 KiB"));
        }
        CallbackRequest request;
        OwningCluster cluster;
        List<BranchKey> branches;
        try {
            request = json.read(body, CallbackRequest.class);
            cluster = request.coordinator() == null ? null : clusters.resolve(request.coordinator());
            OwningCluster owner = Objects.requireNonNullElse(cluster, OwningCluster.STANDARD);
            branches = request.branches().stream()
                    .map(branch -> owner.key(TransactionId.parse(branch.transaction()), new BranchId(branch.branch())))
                    .toList();
        } catch (JsonException | IllegalArgumentException | NullPointerException e) {
            return problem(MALFORMED);
        }
        if (branches.size() > Limits.MAX_CALLBACK_BRANCHES) {
            return problem(new Problem(413, "too-large", "Too large", "a request may have at most 256 branches"));
        }
        if (cluster == null) {
            return problem(
                    new Problem(
                            409,
                            "foreign-cluster",
                            "Foreign cluster",
                            "this participant does not use that cluster; see its concordat.cluster-id and concordat.coordinator.clusters"));
        }
        Order order = Order.valueOf(action.toUpperCase(Locale.ROOT));
        boolean forOtherInstance =
                request.instance() != null && !request.instance().equals(instance);
        Map<BranchKey, OrderResult> orderResults = forOtherInstance
                ? phaseTwo.executeForOtherInstance(order, branches)
                : phaseTwo.execute(order, branches);
        return new Response(200, "application/json", json.writeBytes(response(orderResults)));
    }

    private static CallbackResponse response(Map<BranchKey, OrderResult> orderResults) {
        List<BranchResult> results = new ArrayList<>();
        orderResults.forEach((key, result) -> results.add(new BranchResult(
                key.transaction().value(), key.branch().value(), result.result().wireName(), result.detail())));
        return new CallbackResponse(results);
    }

    private boolean isAuthorized(@Nullable String authorization) {
        if (tokens == null) {
            return true;
        }
        boolean authorized = false;
        for (String token : tokens.get()) {
            authorized |= authorization != null
                    && MessageDigest.isEqual(
                            ("Bearer " + token).getBytes(StandardCharsets.UTF_8),
                            authorization.getBytes(StandardCharsets.UTF_8));
        }
        return authorized;
    }

    private static Response problem(Problem problem) {
        return new Response(problem.status(), Problem.MEDIA_TYPE, problem.json());
    }
}
