package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.FailedCallCleanup;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.ReportedCalls;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.CallReport;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.TicketRequest;
import dev.concordat.protocol.internal.TicketView;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.TreeMap;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Serves the requests that a service sends for the calls of a plain REST caller. The service relays the details of the
 * problems, so they are written for that caller.
 */
@RestController
@RequestMapping("/v1/transactions/{id}")
@Tag(name = "Participants")
final class TicketController {

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final BranchRequestConverter branchConverter;
    private final FailedCallCleanup failedCallCleanup;
    private final InstantSource clock;

    TicketController(
            Coordinator coordinator,
            Identifiers identifiers,
            BranchRequestConverter branchConverter,
            FailedCallCleanup failedCallCleanup,
            InstantSource clock) {
        this.coordinator = coordinator;
        this.identifiers = identifiers;
        this.branchConverter = branchConverter;
        this.failedCallCleanup = failedCallCleanup;
        this.clock = clock;
    }

    @PostMapping("/ticket")
    @AllowedTo(Role.PARTICIPANT)
    @Operation(
            operationId = "checkTicket",
            summary = "Check the ticket of a call before handling it",
            description = "Sent by a service, not by its caller. It stores nothing.")
    @ApiResponse(responseCode = "200", description = "the transaction is active, and the ticket is its own")
    TicketView check(@PathVariable String id, @RequestBody TicketRequest body) {
        CoordinatorState state = coordinator.read();
        Active active = requireTicket(state, identifiers.transaction(id), body.ticket());
        long now = Math.max(clock.millis(), state.now().millis());
        List<String> holders = active.branches().all().stream()
                .filter(branch -> branch.instance() != null)
                .map(branch -> branch.participant().value())
                .distinct()
                .toList();
        return new TicketView(
                active.header().name(),
                Duration.ofMillis(Math.max(0, active.deadline().millis() - now)),
                state.locks().isHolder(active.id()),
                holders);
    }

    @PostMapping("/calls")
    @AllowedTo(Role.PARTICIPANT)
    @ResponseStatus(HttpStatus.NO_CONTENT)
    @Operation(
            operationId = "reportCall",
            summary = "Report a call with a ticket before responding to it",
            description = "Sent by a service, not by its caller. Idempotent for a call id. A report with a veto aborts"
                    + " the transaction, and gets 409.")
    @ApiResponse(responseCode = "204", description = "the call is counted, durably")
    void report(@PathVariable String id, @RequestBody CallReport body, HttpServletRequest http) {
        TicketBodyReaders.requireCountable(body);
        TransactionId transaction = identifiers.transaction(id);
        ParticipantName participant = new ParticipantName(body.participant());
        Requesters.participant(http, participant);
        // A ticket never changes, so a match needs no linearizable read.
        if (!(coordinator.applied().table().find(transaction) instanceof Active active
                && hasTicket(active, body.ticket()))) {
            requireTicket(coordinator.read(), transaction, body.ticket());
        }
        GlobalTransaction reported = Rejections.transactionOrThrow(coordinator.report(new Command.ReportCall(
                transaction,
                new BranchId(body.call()),
                participant,
                branchConverter.convert(body.branches()),
                new TreeMap<>(ReceiptsHeader.parse(body.receipts(), null)),
                body.veto())));
        AbortReason reason = ViewMapper.reasonOf(reported);
        if (!(reported instanceof Active)) {
            throw reason == null ? decided(reported) : AbortProblems.forCalls(reported, reason, null);
        }
    }

    @PostMapping("/uncounted")
    @AllowedTo(Role.PARTICIPANT)
    @ResponseStatus(HttpStatus.NO_CONTENT)
    @Operation(
            operationId = "reportUncounted",
            summary = "Report the branches that a failed call with a ticket has left",
            description =
                    "Sent by a service, not by its caller. Once the transaction is decided, those that the decision"
                            + " does not list get an abort order. It changes no outcome, and may be repeated or omitted."
                            + " It ignores receipts and veto.")
    @ApiResponse(responseCode = "204", description = "received, but not stored durably")
    void reportUncounted(@PathVariable String id, @RequestBody CallReport body, HttpServletRequest http) {
        TransactionId transaction = identifiers.transaction(id);
        Requesters.participant(http, new ParticipantName(body.participant()));
        CoordinatorState state = coordinator.read();
        // The decision may overtake this request, and discards the ticket.
        if (!(state.table().find(transaction) instanceof Decided)) {
            requireTicket(state, transaction, body.ticket());
        }
        failedCallCleanup.add(transaction, branchConverter.convert(body.branches()));
    }

    private static Active requireTicket(CoordinatorState state, TransactionId id, String ticket) {
        GlobalTransaction found = state.table().find(id);
        if (found instanceof Active active && hasTicket(active, ticket)) {
            return active;
        }
        if (found == null || found instanceof Active) {
            throw Problem.INVALID_TICKET
                    .because("No active transaction has this context at the service's coordinators. Begin a transaction"
                            + " there, and copy the context from the response unchanged.")
                    .withTransaction(id);
        }
        throw decided(found);
    }

    private static boolean hasTicket(Active active, String ticket) {
        ReportedCalls calls = active.calls();
        return calls != null && calls.ticketHash().equals(TicketContext.hashOf(ticket));
    }

    /** Omits the cause of an abort, because a decided transaction has no ticket by which to recognize its caller. */
    private static ProblemException decided(GlobalTransaction transaction) {
        AbortReason reason = ViewMapper.reasonOf(transaction);
        return reason == null
                ? Problem.TRANSACTION_COMMITTED
                        .because("The transaction is already committed, with the calls that its commit counted. Make"
                                + " further calls in a new transaction.")
                        .withTransaction(transaction.id())
                : AbortProblems.problem(
                        transaction,
                        reason,
                        "The transaction is aborted (" + reason.wireName() + "). " + AbortProblems.CALLS_DISCARDED);
    }
}
