package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionId;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Enlists branches. */
@RestController
@Tag(name = "Transactions")
final class BranchController {

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final BranchRequestConverter branchConverter;
    private final ViewMapper viewMapper;

    BranchController(
            Coordinator coordinator,
            Identifiers identifiers,
            BranchRequestConverter branchConverter,
            ViewMapper viewMapper) {
        this.coordinator = coordinator;
        this.identifiers = identifiers;
        this.branchConverter = branchConverter;
        this.viewMapper = viewMapper;
    }

    @PostMapping("/v1/transactions/{id}/branches")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(
            operationId = "enlist",
            summary = "Enlist a branch, or add its vote",
            description = "If the branch has no vote, the coordinator requests it from the participant at commit."
                    + " A saga's step (kind: step) is enlisted before its work, and is cancelled unless it has a vote.")
    @ApiResponse(responseCode = "201", description = "enlisted")
    @ApiResponse(responseCode = "200", description = "already enlisted; a vote may have been added")
    ResponseEntity<BranchView> enlist(
            @PathVariable String id, @RequestBody BranchRequest request, HttpServletRequest http) {
        TransactionId transaction = identifiers.transaction(id);
        BranchSpec spec = branchConverter.convert(request);
        Reply.Accepted accepted =
                Rejections.acceptedOrThrow(coordinator.enlist(transaction, spec, Requesters.forEnlistment(http, spec)));
        Branch branch = accepted.transaction().branches().find(spec.branch());
        if (branch == null) {
            throw new IllegalStateException("the branch just enlisted is not there");
        }
        boolean isNew = accepted.changed() && wasJustEnlisted(accepted.transaction());
        return ResponseEntity.status(isNew ? HttpStatus.CREATED : HttpStatus.OK)
                .body(viewMapper.of(accepted.transaction(), branch));
    }

    /** The reply holds the transaction's state right after this command, so the last event is the command's own. */
    private static boolean wasJustEnlisted(GlobalTransaction transaction) {
        return transaction.timeline().events().getLast().kind() == TransactionEvent.Kind.BRANCH_ENLISTED;
    }
}
