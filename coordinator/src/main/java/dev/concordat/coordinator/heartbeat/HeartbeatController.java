package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.internal.HeartbeatReport;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Receives the heartbeats of initiators and the reports of holders. */
@RestController
@Tag(name = "Transactions")
final class HeartbeatController {

    private final HeartbeatRelay relay;

    HeartbeatController(HeartbeatRelay relay) {
        this.relay = relay;
    }

    @PostMapping(HeartbeatReport.PATH)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(
            operationId = "reportHeartbeats",
            summary = "Send heartbeats, and report the transactions that an instance holds",
            description = "Send it to every node twice a second while there are transactions older than a second. The"
                    + " leader aborts a transaction that holds something and has had no heartbeat for its timeout.")
    @ApiResponse(
            responseCode = "200",
            description = "the reported transactions that were aborted on request or for silence")
    HeartbeatReport.ReportedAborts report(@RequestBody HeartbeatReport report, HttpServletRequest http) {
        return relay.send(report, Objects.requireNonNullElse(Callers.of(http).principal(), Header.ANONYMOUS))
                .orElseThrow(() -> Problem.UNAVAILABLE.because(
                        "No leader could be reached, so the report had no effect: send it to another node."));
    }
}
