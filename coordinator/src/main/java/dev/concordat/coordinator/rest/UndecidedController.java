package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.OpenTransactionTracker;
import dev.concordat.coordinator.runtime.Origins;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.OpenReport;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Lists the transactions that hold locks and have no decision, and receives the reports of them. */
@RestController
@Tag(name = "Transactions")
final class UndecidedController {

    private static final int MAX_LISTED = 500;

    private final OpenTransactionTracker openTransactions;
    private final Origins origins;

    UndecidedController(OpenTransactionTracker openTransactions, Coordinator coordinator) {
        this.origins = coordinator.origins();
        this.openTransactions = openTransactions;
    }

    @GetMapping("/v1/undecided")
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "undecided",
            summary = "List transactions that are open or prepared, and have no decision",
            description =
                    "Those that participants inquired about or reported at this node in the last 30 seconds, oldest first, at"
                            + " most 500. Each node has its own list. status is unknown, active or lost.")
    @ApiResponse(responseCode = "200", description = "the list of this node")
    OpenTransactionTracker.UndecidedList undecided() {
        return openTransactions.list(MAX_LISTED);
    }

    /** An initiator without a database has only the client role, under a name of its own. */
    @PostMapping(OpenReport.PATH)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(
            operationId = "reportOpen",
            summary = "Report the open transactions of an instance",
            description =
                    "Replaces the instance's previous report at this node. It is only shown to operators, and not stored.")
    @ApiResponse(responseCode = "204", description = "received")
    ResponseEntity<Void> report(@RequestBody OpenReport report, HttpServletRequest http) {
        if (!Callers.of(http).hasAnyRole(Role.CLIENT)) {
            Requesters.participant(http, new ParticipantName(report.participant()));
        }
        origins.record(report);
        openTransactions.record(report);
        return ResponseEntity.noContent().build();
    }
}
