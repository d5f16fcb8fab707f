package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.CancelTurnRequest;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.HeartbeatTerms;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Suspends and resumes sagas, cancels their turns, and shows which of them are running. */
@RestController
@RequestMapping("/v1/sagas")
@Tag(name = "Transactions")
final class TurnController {

    private static final int MAX_LISTED = 100;

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final BranchRequestConverter branchConverter;
    private final ViewMapper viewMapper;

    TurnController(
            Coordinator coordinator,
            Identifiers identifiers,
            BranchRequestConverter branchConverter,
            ViewMapper viewMapper) {
        this.coordinator = coordinator;
        this.identifiers = identifiers;
        this.branchConverter = branchConverter;
        this.viewMapper = viewMapper;
    }

    record RunningSagas(List<SagaView> items) {}

    @GetMapping
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "listRunningSagas",
            summary = "List the active sagas that are not suspended",
            description = "The 100 that have been running longest. The process of an old one has probably died.")
    @ApiResponse(responseCode = "200", description = "the sagas, longest first")
    RunningSagas list() {
        return new RunningSagas(coordinator.read().table().longestRunningSagas(MAX_LISTED).stream()
                .map(ViewMapper::turnOf)
                .toList());
    }

    @GetMapping("/{id}")
    @AllowedTo({Role.CLIENT, Role.VIEWER})
    @Operation(operationId = "getSaga", summary = "Show whether an active saga is running or suspended")
    @ApiResponse(responseCode = "200", description = "the saga's turn")
    SagaView get(@PathVariable String id, HttpServletRequest http) {
        GlobalTransaction found = Rejections.transactionOrThrow(coordinator.find(identifiers.transaction(id)));
        if (!Callers.of(http).mayRead(found.header().owner())) {
            throw Rejections.problem(new Rejection.NotOwner(found.id()));
        }
        if (!found.isSaga()) {
            throw Rejections.problem(new Rejection.NotASaga(found.id()));
        }
        return switch (found) {
            case Active saga -> ViewMapper.turnOf(saga);
            case Decided decided -> throw Rejections.problem(new Rejection.AlreadyDecided(decided));
        };
    }

    @PostMapping("/{id}/suspend")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "suspendSaga",
            summary = "End a turn in a saga, and leave the saga open",
            description = "Only for the saga's owner. Idempotent: it has no effect once the turn has ended.")
    @ApiResponse(responseCode = "200", description = "the turn has ended")
    TransactionView suspend(@PathVariable String id, @RequestBody SuspendRequest body, HttpServletRequest http) {
        Command.Suspend command = new Command.Suspend(
                identifiers.transaction(id),
                body.turn(),
                body.claim(),
                branchConverter.convert(body.branches()),
                Requesters.of(http).principal());
        return viewMapper.of(TransactionController.committedOrThrow(coordinator.suspend(command)));
    }

    @PostMapping("/{id}/resume")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "resumeSaga",
            summary = "Start the next turn of a suspended saga",
            description = "Only for the saga's owner. Idempotent for a claim. Ends a running turn that has exceeded its"
                    + " timeout: alone if it has declared heartbeats, and otherwise by aborting the saga.",
            parameters =
                    @Parameter(
                            name = HeartbeatTerms.HEADER,
                            in = ParameterIn.HEADER,
                            description = "The turn's heartbeat terms. It is cancelled once its heartbeats end",
                            schema = @Schema(type = "string")))
    @ApiResponse(responseCode = "200", description = "the claim has the turn")
    TransactionView resume(@PathVariable String id, @RequestBody ResumeRequest body, HttpServletRequest http) {
        Command.Resume command = new Command.Resume(
                identifiers.transaction(id),
                body.turn(),
                body.claim(),
                body.timeout(),
                Requesters.of(http).principal(),
                heartbeatOf(http));
        return viewMapper.of(TransactionController.committedOrThrow(coordinator.resume(command)));
    }

    @PostMapping("/{id}/cancel-turn")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "cancelTurn",
            summary = "Undo the running turn of a saga, and leave the saga open",
            description = "Only for the saga's owner. Idempotent. Cancels the branches whose"
                    + " ids begin with t, the turn's number and a dot, last first, and then suspends the saga.")
    @ApiResponse(responseCode = "200", description = "the turn is cancelled, or is being cancelled")
    TransactionView cancel(@PathVariable String id, @RequestBody CancelTurnRequest body, HttpServletRequest http) {
        Command.CancelTurn command = new Command.CancelTurn(
                identifiers.transaction(id),
                body.turn(),
                body.claim(),
                AbortReason.REQUESTED,
                body.reason(),
                branchConverter.convert(body.branches()),
                Requesters.of(http).principal());
        return viewMapper.of(TransactionController.committedOrThrow(coordinator.cancelTurn(command)));
    }

    /** Returns the terms that a turn declares; null if it sends no heartbeats. */
    static @Nullable HeartbeatTerms heartbeatOf(HttpServletRequest http) {
        String header = http.getHeader(HeartbeatTerms.HEADER);
        return header == null
                ? null
                : Identifiers.parse("the header " + HeartbeatTerms.HEADER, header, HeartbeatTerms::parseHeader);
    }
}
