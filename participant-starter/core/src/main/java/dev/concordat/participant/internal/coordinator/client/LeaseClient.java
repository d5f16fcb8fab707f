package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.DecisionResponse;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers and deregisters a participant's instances. */
public final class LeaseClient {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseClient.class);
    private static final int OK = 200;

    private final Json json = Json.wire();
    private final CoordinatorTransport transport;

    LeaseClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    /**
     * Registers an instance or renews its lease.
     *
     * @param cluster the id of the cluster whose decisions this participant accepts
     */
    public LeaseReply renew(
            String cluster, ParticipantName participant, String instance, LeaseRequest lease, Duration budget) {
        RequestResult reply = transport.send("PUT", path(participant, instance), json.write(lease), budget);
        if (!(reply instanceof RequestResult.Responded response)) {
            return new LeaseReply(
                    reply.toString(),
                    Duration.ZERO,
                    LeaseReply.Kind.UNREACHABLE,
                    null,
                    reply instanceof RequestResult.NotDelivered);
        }
        if (response.status() != OK) {
            return refusal(ResponseBodies.decision(response));
        }
        JsonValue body = ResponseBodies.tree(response.body());
        // Prefer the leader: any node can serve a request, but the leader does not have to forward it.
        transport.preferLeader(body.path("leader").asString(""));
        String clusterMismatch = clusterMismatch(cluster, body.path("cluster").asString(cluster));
        if (clusterMismatch != null) {
            return LeaseReply.failed(clusterMismatch, LeaseReply.Kind.DENIED);
        }
        return new LeaseReply(
                null,
                parse(body.path("closedFor"), Duration::parse).orElse(Duration.ZERO),
                LeaseReply.Kind.REGISTERED,
                parse(body.path("expiresAt"), Instant::parse).orElse(null),
                false);
    }

    private static LeaseReply refusal(DecisionResponse problem) {
        String slug = ProblemType.slugOf(problem.type());
        String text = problem.status() + " " + slug + ": " + problem.detail();
        return switch (slug) {
            case "database-conflict" -> LeaseReply.failed(text, LeaseReply.Kind.CONFLICT);
            case "unauthenticated", "forbidden" ->
                LeaseReply.failed(
                        text + " Set concordat.coordinator.token to the token of this participant.",
                        LeaseReply.Kind.DENIED);
            default -> LeaseReply.failed(text, LeaseReply.Kind.REFUSED);
        };
    }

    /** Returns the problem if the cluster ids differ, or else null. */
    private static @Nullable String clusterMismatch(String expected, String reported) {
        return expected.equals(reported)
                ? null
                : "the coordinators are cluster '" + reported
                        + "', but this service only accepts decisions of cluster '" + expected
                        + "': set concordat.cluster-id to the same value on both sides";
    }

    private static <T> Optional<T> parse(JsonValue value, Function<String, T> parser) {
        try {
            return Optional.of(value.asString(""))
                    .filter(text -> !text.isEmpty())
                    .map(parser);
        } catch (DateTimeParseException e) {
            LOG.debug("A coordinator returned a malformed time", e);
            return Optional.empty();
        }
    }

    /** Deregisters an instance. Makes at most one attempt per node, because the lease expires anyway. */
    public void deregister(ParticipantName participant, String instance, Duration budget) {
        transport.send("DELETE", path(participant, instance), null, budget);
    }

    private static String path(ParticipantName participant, String instance) {
        return "/v1/participants/" + participant + "/instances/" + URLEncoder.encode(instance, StandardCharsets.UTF_8);
    }
}
