package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.initiator.CompletionPlan;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a branch left prepared by a nested call gets a decision, although the initiator knows no branch. */
class OmittedBranchesTest {

    private final BranchRegistry initiator = BranchRegistry.ofInitiator(new ParticipantName("shop"), true);
    private final BranchId call = initiator.calls().open();
    private final BranchRegistry callee = BranchRegistry.ofCall(call, new ParticipantName("stock"));

    private static BranchesHeader sent(BranchesHeader header) {
        return BranchesHeader.parse(header.formatCompact());
    }

    private void nestedCallFailsAndLeavesABranch() {
        BranchId nested = callee.calls().open();
        callee.calls()
                .recordErrorResponse(
                        nested,
                        new BranchesHeader(
                                List.of(Entry.refused(nested.child(1), new ParticipantName("ledger"), null))));
    }

    @Test
    void calleeThatSwallowsTheFailureStillCausesAnAbort() {
        nestedCallFailsAndLeavesABranch();

        initiator.calls().recordResponse(call, sent(callee.sealAndReport()));

        assertThat(CompletionPlan.of(initiator.sealForCompletion())).isInstanceOf(CompletionPlan.Step.CleanUp.class);
    }

    @Test
    void anInitiatorThatFailsAfterwardsSendsItsAbort() {
        nestedCallFailsAndLeavesABranch();
        initiator.calls().recordResponse(call, sent(callee.sealAndReport()));

        initiator.setRollbackOnly(AbortCode.REQUESTED, "failed");

        assertThat(CompletionPlan.of(initiator.sealForCompletion())).isInstanceOf(CompletionPlan.Step.Abort.class);
    }

    @Test
    void aCalleeThatLostAResponseAndFailsCausesAnAbort() {
        callee.calls().recordLost(callee.calls().open(), null, "no response");

        initiator.calls().recordErrorResponse(call, sent(callee.sealAndReportFailure(List.of())));

        assertThat(CompletionPlan.of(initiator.sealForCompletion())).isInstanceOf(CompletionPlan.Step.CleanUp.class);
    }

    @Test
    void aToleratedLostCallCausesAnAbortWhenThereIsNothingToCommit() {
        initiator.calls().recordLost(call, null, "no response");

        assertThat(CompletionPlan.of(initiator.sealForCompletion())).isInstanceOf(CompletionPlan.Step.CleanUp.class);
    }

    @Test
    void theNoticeIsInNoCommit() {
        nestedCallFailsAndLeavesABranch();
        callee.local().recordVote(callee.local().open(), Vote.PREPARED);

        initiator.calls().recordResponse(call, sent(callee.sealAndReport()));

        assertThat(initiator.sealForCompletion())
                .isEqualTo(new CompletionIntent.Commit(List.of(new BranchRequest("1", "stock", "prepared", null))));
    }
}
