package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries whether a cluster decides new transactions, and what it checks. Thread-safe. */
public final class ClusterStateClient {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterStateClient.class);
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    /** The builds before 0.6, and a node that has announced none. */
    private static final Pattern IGNORES_RECEIPTS = Pattern.compile("(0\\.[0-5]\\..*)?");

    private final CoordinatorTransport transport;
    private volatile boolean checksReceipts;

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
        String id = body.path("cluster").asString("");
        boolean decides =
                !isClosed(body.path("lostUntil").asString("")) && (body.hasNonNull("leader") || servesReads(budget));
        return body.hasNonNull("members")
                ? Optional.of(new ClusterState(id.isEmpty() ? null : id, decides))
                : Optional.empty();
    }

    /** Whether every node is known to compare the receipts of a commit with its votes. Queries the cluster until that is so. */
    public boolean checksReceipts(Duration budget) {
        if (!checksReceipts
                && transport.send("GET", "/v1/cluster", null, budget) instanceof RequestResult.Responded response
                && response.status() == OK) {
            JsonValue body = ResponseBodies.tree(response.body());
            checksReceipts = body.hasNonNull("members")
                    && body.path("members")
                            .valueStream()
                            .map(member -> member.path("build").asString(""))
                            .noneMatch(IGNORES_RECEIPTS.asMatchPredicate());
        }
        return checksReceipts;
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
                && response.status() == NOT_FOUND;
    }
}
