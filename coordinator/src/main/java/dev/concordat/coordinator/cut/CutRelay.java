package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.internal.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives every node access to the leader's cuts. Thread-safe. */
final class CutRelay {

    /** Small enough that a relayed request ends before the timeout of the relay's stream. */
    private static final Duration MARGIN = Duration.ofMillis(400);

    private static final Duration TIMEOUT =
            CutRequest.MAX_WAIT.plusMillis(CutPlan.TIMEOUT_MILLIS).plus(MARGIN);
    private static final Logger LOGGER = LoggerFactory.getLogger(CutRelay.class);

    private final CutRunner runner;
    private final LeaderRelay relay;

    CutRelay(CutRunner runner, LeaderRelay relay) {
        this.runner = runner;
        this.relay = relay;
    }

    /** Returns the leader's response; empty if it cannot be reached or is of an older version. */
    Optional<CutCall.Response> send(CutCall call) {
        return execute(call, runner.isLeader());
    }

    /** Handles a request from another node. */
    byte[] serve(byte[] request) {
        return runner.isLeader()
                ? execute(Json.wire().read(request, CutCall.class), true)
                        .map(Json.wire()::writeBytes)
                        .orElse(new byte[0])
                : new byte[0];
    }

    private Optional<CutCall.Response> execute(CutCall call, boolean locally) {
        try {
            if (locally) {
                return Optional.of(runner.submit(call).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            }
            byte[] response = relay.send(Json.wire().writeBytes(call), TIMEOUT.plus(MARGIN));
            return response.length == 0
                    ? Optional.empty()
                    : Optional.of(Json.wire().read(response, CutCall.Response.class));
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOGGER.atDebug().setCause(e).log("The leader did not respond to a request about a cut");
            return Optional.empty();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
