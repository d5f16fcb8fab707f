package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CancelCause;
import dev.concordat.protocol.ParticipantName;
import org.jspecify.annotations.Nullable;

/** Derives why a branch is cancelled from its transaction. */
final class CancelCauses {

    private CancelCauses() {}

    /** Returns the cause for a branch whose outcome is abort. The text may be a user's, so only the branch's participant gets it. */
    static CancelCause of(GlobalTransaction transaction, BranchId branch, @Nullable ParticipantName participant) {
        AbortReason reason = ViewMapper.reasonOf(transaction);
        if (reason == null) {
            return new CancelCause(
                    transaction instanceof Active ? CancelCause.TURN_FAILED : CancelCause.STEP_FAILED, null);
        }
        CancelCause cause = CancelCause.ofAbort(
                AbortDescriptions.detailOf(transaction, reason),
                transaction.header().operatorAbort() != null);
        Branch listed = transaction.branches().find(branch);
        return listed != null && (participant == null || listed.participant().equals(participant))
                ? cause
                : cause.withoutText();
    }
}
