package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.action.OperatorActionLog;
import dev.concordat.coordinator.action.Operators;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.Requester;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command.RecordAction;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.CommitHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Aborts transactions on request, and records an operator's abort with the places where the transaction had work. */
@Component
final class Aborts {

    private final Coordinator coordinator;

    private final OperatorActionLog actionLog;

    Aborts(Coordinator coordinator, OperatorActionLog actionLog) {
        this.coordinator = coordinator;

        this.actionLog = actionLog;
    }

    GlobalTransaction abort(
            TransactionId id, @Nullable String reason, List<BranchSpec> branches, HttpServletRequest http) {
        Requester requester = Requesters.of(http);
        boolean commitRuledOut = CommitHeader.RULED_OUT.equals(http.getHeader(CommitHeader.NAME));
        if (requester.origin() == null && Operators.intervenes(http, null, !branches.isEmpty())) {
            GlobalTransaction known = coordinator.read().table().find(id);
            List<ParticipantName> reported = coordinator.openTransactions().participantsOf(id);
            boolean isOfService = coordinator.origins().of(id) != null
                    || (known == null ? !reported.isEmpty() : known.header().initiator() != null);
            if (Operators.intervenes(http, known == null ? null : known.header().owner(), !isOfService)) {

                return abortAsOperator(
                        id,
                        branches,
                        requester,
                        Operators.action(http, "abort", id.value(), reason),
                        reported,
                        commitRuledOut);
            }
        }
        return Rejections.transactionOrThrow(coordinator.abort(id, reason, branches, requester, null, commitRuledOut));
    }

    private GlobalTransaction abortAsOperator(
            TransactionId id,
            List<BranchSpec> branches,
            Requester requester,
            RecordAction action,
            List<ParticipantName> reported,
            boolean commitRuledOut) {
        OperatorAbort abort = new OperatorAbort(action.operator(), reported);
        Reply.Accepted accepted = actionLog.recordingFailure(
                action,
                () -> Rejections.acceptedOrThrow(
                        coordinator.abort(id, action.reason(), branches, requester, abort, commitRuledOut)));
        OperatorAbort stored = accepted.transaction().header().operatorAbort();
        // A repeated request is the same action.
        if (!accepted.changed() && (stored == null || !stored.operator().equals(action.operator()))) {
            actionLog.record(action, ActionResult.Kind.UNCHANGED, "It was already aborted.");
        }
        return accepted.transaction();
    }
}
