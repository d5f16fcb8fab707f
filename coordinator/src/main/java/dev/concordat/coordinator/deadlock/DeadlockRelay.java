package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.deadlock.DeadlockDetector.Findings;
import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.protocol.WaitsRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Gives every node access to the leader's {@link DeadlockDetector}, so that a load balancer may choose any. Thread-safe. */
final class DeadlockRelay {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final DeadlockDetector detector;
    private final LeaderRelay relay;
    private final JsonMapper json = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /** A relayed request: a report, or without one a query for the recent deadlocks. */
    record RelayedRequest(@Nullable WaitsRequest report) {}

    DeadlockRelay(DeadlockDetector detector, LeaderRelay relay) {
        this.detector = detector;
        this.relay = relay;
    }

    /** Returns the leader's response; empty if it cannot be reached. */
    Optional<Findings> send(RelayedRequest request) {
        if (detector.isLeader()) {
            return Optional.of(handle(request));
        }
        try {
            byte[] response = relay.send(json.writeValueAsBytes(request), TIMEOUT);
            return response.length == 0 ? Optional.empty() : Optional.of(json.readValue(response, Findings.class));
        } catch (IOException unreachable) {
            return Optional.empty();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Handles a request from another node. */
    byte[] serve(byte[] request) {
        return detector.isLeader()
                ? json.writeValueAsBytes(handle(json.readValue(request, RelayedRequest.class)))
                : new byte[0];
    }

    private Findings handle(RelayedRequest request) {
        return request.report() == null ? detector.recent() : detector.report(request.report());
    }
}
