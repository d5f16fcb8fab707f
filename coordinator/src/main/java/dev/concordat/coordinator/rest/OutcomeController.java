package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.BranchInquiry;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.CancelCause;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Serves participants' inquiries about the outcomes of in-doubt branches. */
@RestController
@Tag(name = "Participants")
final class OutcomeController {

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final ClusterId cluster;

    OutcomeController(Coordinator coordinator, Identifiers identifiers, ClusterId cluster) {
        this.cluster = cluster;
        this.coordinator = coordinator;
        this.identifiers = identifiers;
    }

    @PostMapping("/v1/outcomes")
    @AllowedTo(Role.PARTICIPANT)
    @Operation(
            operationId = "outcomes",
            summary = "Query the outcomes of prepared branches",
            description = "Returns commit, abort or pending, in request order. expired: true durably aborts an"
                    + " unknown transaction. With causes=true, an abort also states why the branch is cancelled.")
    @ApiResponse(responseCode = "200", description = "an outcome for each inquiry")
    OutcomesResponse outcomes(
            @RequestBody OutcomesRequest request,
            @RequestParam(name = CancelCause.PARAMETER, defaultValue = "false") boolean causes,
            HttpServletRequest http) {
        List<BranchInquiry> inquiries = request.inquiries().stream()
                .map(inquiry -> inquiry(inquiry, http))
                .toList();
        List<Outcome> outcomes = outcomesOf(inquiries);
        List<BranchOutcome> results = new ArrayList<>();
        for (int i = 0; i < inquiries.size(); i++) {
            BranchInquiry current = inquiries.get(i);
            // A forgotten transaction stays forgotten, so any applied state that shows this is recent enough.
            boolean forgotten =
                    outcomes.get(i) == Outcome.ABORT && coordinator.applied().isForgotten(current.transaction());
            results.add(new BranchOutcome(
                    current.transaction().value(),
                    current.branch().value(),
                    outcomes.get(i).wireName(),
                    forgotten ? cluster.value() : null,
                    isResolved(current) ? Boolean.TRUE : null,
                    causes && outcomes.get(i) == Outcome.ABORT ? causeOf(current) : null));
        }
        return new OutcomesResponse(results);
    }

    /** Any caller of a service can choose an id, so one from the future must not keep the others from their outcomes. */
    private List<Outcome> outcomesOf(List<BranchInquiry> inquiries) {
        Set<TransactionId> future = inquiries.stream()
                .map(BranchInquiry::transaction)
                .filter(identifiers::isFuture)
                .collect(Collectors.toSet());
        List<BranchInquiry> others = inquiries.stream()
                .filter(inquiry -> !future.contains(inquiry.transaction()))
                .toList();
        if (others.isEmpty()) {
            future.forEach(identifiers::requireNotFuture);
        }
        Iterator<Outcome> outcomes = coordinator.outcomes(others).iterator();
        return inquiries.stream()
                .map(inquiry -> future.contains(inquiry.transaction()) ? Outcome.PENDING : outcomes.next())
                .toList();
    }

    /** The applied state is at least as recent as the inquiry's read, and a resolution is never forgotten. */
    private boolean isResolved(BranchInquiry inquiry) {
        GlobalTransaction transaction = coordinator.applied().table().find(inquiry.transaction());
        Branch branch = transaction == null ? null : transaction.branches().find(inquiry.branch());
        return branch != null
                && branch.resolution() != null
                && (inquiry.participant() == null || branch.participant().equals(inquiry.participant()));
    }

    private @Nullable CancelCause causeOf(BranchInquiry inquiry) {
        GlobalTransaction transaction = coordinator.applied().table().find(inquiry.transaction());
        return transaction == null ? null : CancelCauses.of(transaction, inquiry.branch(), inquiry.participant());
    }

    private BranchInquiry inquiry(Inquiry inquiry, HttpServletRequest http) {
        ParticipantName participant = inquiry.participant() == null ? null : new ParticipantName(inquiry.participant());
        return new BranchInquiry(
                TransactionId.parse(inquiry.transaction()),
                new BranchId(inquiry.branch()),
                Boolean.TRUE.equals(inquiry.expired()),
                Requesters.participant(http, participant));
    }
}
