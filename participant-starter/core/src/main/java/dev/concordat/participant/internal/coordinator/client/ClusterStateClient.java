package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries whether a cluster decides new transactions. Thread-safe. */
public final class ClusterStateClient {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterStateClient.class);
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    /** For an id that is older than the cluster's log, because this clock is behind. */
    private static final int GONE = 410;

    private final CoordinatorTransport transport;

    ClusterStateClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    /** Returns the cluster's id and whether it decides new transactions; empty if no node gave a usable response. */
    public Optional<ClusterState> state(Duration budget) {
        if (!(transport.send("GET", "/v1/cluster", null, budget) instanceof RequestResult.Responded response)
                || response.status() != OK) {
            return Optional.empty();
        }
        JsonValue body = ResponseBodies.tree(response.body());
        boolean decides =
                !isClosed(body.path("lostUntil").asString("")) && (body.hasNonNull("leader") || servesReads(budget));
        return body.hasNonNull("members")
                ? Optional.of(new ClusterState(body.path("cluster").asString(""), decides))
                : Optional.empty();
    }

    private static boolean isClosed(String lostUntil) {
        try {
            return !lostUntil.isEmpty() && Instant.parse(lostUntil).isAfter(Instant.now());
        } catch (DateTimeParseException e) {
            LOG.debug("A coordinator returned a malformed time", e);
            return false;
        }
    }

    /** A node without a leader may be cut off from a working majority. It rejects this read, which then goes to the other nodes. */
    private boolean servesReads(Duration budget) {
        TransactionId unknown = TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]);
        return transport.send("GET", "/v1/transactions/" + unknown, null, budget)
                        instanceof RequestResult.Responded response
                && (response.status() == NOT_FOUND || response.status() == GONE);
    }
}
