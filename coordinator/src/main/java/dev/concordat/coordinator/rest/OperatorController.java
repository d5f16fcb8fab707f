package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.action.OperatorActionLog;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.Command.RecordAction;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.coordinator.web.request.NoContent;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ResolveRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lets operators retry or resolve a transaction that does not complete automatically. */
@RestController
@RequestMapping("/v1/transactions/{id}")
@Tag(name = "Operators")
final class OperatorController {

    private static final Logger LOGGER = LoggerFactory.getLogger(OperatorController.class);

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final ViewMapper viewMapper;
    private final OperatorActionLog actionLog;

    OperatorController(
            Coordinator coordinator, Identifiers identifiers, ViewMapper viewMapper, OperatorActionLog actionLog) {
        this.actionLog = actionLog;
        this.coordinator = coordinator;
        this.identifiers = identifiers;
        this.viewMapper = viewMapper;
    }

    @PostMapping("/retry")
    @Operation(operationId = "retry", summary = "Reset the back-off and deliver now, including hazards")
    @ApiResponse(responseCode = "200", description = "the transaction")
    TransactionView retry(
            @PathVariable String id,
            @RequestBody(required = false) @Nullable NoContent body,
            HttpServletRequest request) {
        String operator = Callers.requireOperator(request).name();
        TransactionId transaction = identifiers.transaction(id);
        RecordAction action = new RecordAction(operator, "retry", transaction.value(), null);
        Reply.Accepted retried = actionLog.recordingFailure(
                action, () -> Rejections.acceptedOrThrow(coordinator.retry(transaction, operator)));
        if (!retried.changed()) {
            actionLog.record(action, ActionResult.Kind.UNCHANGED, "There was nothing to deliver.");
        }
        return viewMapper.of(retried.transaction());
    }

    @PostMapping("/branches/{branch}/resolve")
    @Operation(
            operationId = "resolve",
            summary = "Manually resolve a branch that can never acknowledge",
            description = "Record the outcome that you found at the participant. A resolved transaction is kept"
                    + " permanently.")
    @ApiResponse(responseCode = "200", description = "the transaction")
    TransactionView resolve(
            @PathVariable String id,
            @PathVariable String branch,
            @RequestBody ResolveRequest body,
            HttpServletRequest request) {
        String operator = Callers.requireOperator(request).name();
        TransactionId transaction = identifiers.transaction(id);
        BranchId branchId = identifiers.branch(branch);
        Resolution.VerifiedOutcome outcome =
                Resolution.VerifiedOutcome.COMMITTED.wireName().equals(body.outcome())
                        ? Resolution.VerifiedOutcome.COMMITTED
                        : Resolution.VerifiedOutcome.ABORTED;
        Resolution requested = new Resolution(outcome, body.reason(), operator);
        RecordAction action = new RecordAction(operator, "resolve", transaction.value(), body.reason());
        GlobalTransaction resolved = actionLog.recordingFailure(
                action, () -> Rejections.transactionOrThrow(coordinator.resolve(transaction, branchId, requested)));
        Branch resolvedBranch = resolved.branches().find(branchId);
        // A later request with a different resolution gets the same response, but must not be logged as the resolver.
        if (resolvedBranch != null && requested.equals(resolvedBranch.resolution())) {
            LOGGER.atWarn()
                    .addKeyValue("transaction", transaction)
                    .addKeyValue("branch", branchId)
                    .addKeyValue("outcome", outcome.wireName())
                    .addKeyValue("operator", operator)
                    .addKeyValue("reason", body.reason())
                    .log("Branch resolved by operator");
        } else {
            actionLog.record(action, ActionResult.Kind.UNCHANGED, "Branch " + branchId + " was already resolved.");
        }
        return viewMapper.of(resolved);
    }
}
