package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.deadlock.DeadlockDetector.Findings;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.DeadlocksView;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.WaitsResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Receives the lock waits of participants, and lists recent deadlocks. */
@RestController
@Tag(name = "Locks")
final class DeadlockController {

    private final TypedRelay<RelayedRequest, Findings> leader;

    DeadlockController(TypedRelay<RelayedRequest, Findings> leader) {
        this.leader = leader;
    }

    @PostMapping(WaitsRequest.PATH)
    @AllowedTo(Role.PARTICIPANT)
    @Operation(
            operationId = "reportWaits",
            summary = "Report the slow lock waits of one database",
            description =
                    "Repeat the report at least every 500 ms while there are waits. Cancel the statements of the victims in the response.")
    @ApiResponse(responseCode = "200", description = "the deadlocks whose victims have a wait or hold in this report")
    WaitsResponse report(@RequestBody WaitsRequest request, HttpServletRequest http) {
        if (!Callers.of(http).mayActAs(request.participant())) {
            throw Problem.FORBIDDEN.because(
                    "A participant may report only its own waits: send the token or certificate that has its name.");
        }
        DeadlockDetector.Findings findings = send(request);
        return new WaitsResponse(
                findings.deadlocks().stream().map(DeadlockView::victim).toList(),
                findings.deadlocks(),
                findings.receipt());
    }

    @GetMapping("/v1/deadlocks")
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "deadlocks",
            summary = "List recent deadlocks",
            description = "The last 100 that the current leader has broken since it started, newest first.")
    @ApiResponse(responseCode = "200", description = "the deadlocks")
    DeadlocksView recent() {
        return new DeadlocksView(send(null).deadlocks());
    }

    private DeadlockDetector.Findings send(@Nullable WaitsRequest report) {
        return leader.send(new RelayedRequest(report))
                .orElseThrow(() ->
                        Problem.UNAVAILABLE.because("No leader that detects deadlocks could be reached: try again."));
    }
}
