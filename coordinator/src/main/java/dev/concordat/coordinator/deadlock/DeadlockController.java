package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.deadlock.DeadlockDetector.Findings;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.DeadlocksView;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.WaitsResponse;
import dev.concordat.protocol.internal.CurrentWaits;
import dev.concordat.protocol.internal.CurrentWaits.CurrentWait;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Receives the lock waits of participants, and lists recent deadlocks. */
@RestController
@Tag(name = "Locks")
final class DeadlockController {

    private final TypedRelay<RelayedRequest, Findings> leader;

    private final Identifiers identifiers;

    DeadlockController(TypedRelay<RelayedRequest, Findings> leader, Identifiers identifiers) {
        this.identifiers = identifiers;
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
        DeadlockDetector.Findings findings = send(new RelayedRequest(request, null));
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
        return new DeadlocksView(send(new RelayedRequest(null, null)).deadlocks());
    }

    /** Where transactions have owners, only viewers see the holder, because a transaction's id is enough to enlist in it. */
    @GetMapping("/v1/transactions/{id}/waits")
    @AllowedTo({Role.CLIENT, Role.VIEWER})
    @Operation(
            operationId = "waits",
            summary = "List the database locks for which a transaction waits",
            description = "As its participants have reported them in the last second. A wait is reported after 250 ms.")
    @ApiResponse(responseCode = "200", description = "the waits")
    CurrentWaits waits(@PathVariable String id, HttpServletRequest http) {
        List<CurrentWait> waits = send(new RelayedRequest(
                        null, identifiers.transaction(id).value()))
                .waits();
        boolean showsHolder = Callers.of(http).hasAnyRole(Role.VIEWER);
        return new CurrentWaits(
                waits == null
                        ? List.of()
                        : waits.stream()
                                .map(wait ->
                                        showsHolder ? wait : new CurrentWait(wait.participant(), wait.tables(), null))
                                .toList());
    }

    private DeadlockDetector.Findings send(RelayedRequest request) {
        return leader.send(request)
                .orElseThrow(() ->
                        Problem.UNAVAILABLE.because("No leader that detects deadlocks could be reached: try again."));
    }
}
