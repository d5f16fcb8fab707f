package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the branch registry of a caller or participant tracks held branches. */
class HeldBranchesTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final ParticipantName LEDGER = new ParticipantName("ledger");

    private final BranchRegistry registry = BranchRegistry.ofInitiator(BANK, false);

    private static BranchesHeader held(String branch, String instance) {
        return new BranchesHeader(List.of(Entry.held(new BranchId(branch), LEDGER, instance)));
    }

    private static BranchRequest request(String branch, String participant, String instance) {
        return new BranchRequest(branch, participant, null, null, instance);
    }

    private AbortCause cause() {
        return registry.rollbackCause().orElseThrow();
    }

    @Test
    void heldBranchIsListedOnceInTheCommitWithoutAVote() {
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-1"));
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-1"));

        assertThat(registry.rollbackCause()).isEmpty();
        assertThat(registry.sealForCompletion())
                .isEqualTo(new CompletionIntent.Commit(List.of(request("1", "ledger", "i-1"))));
    }

    private void prepareOwnBranch() {
        BranchId own = registry.local().open();
        registry.local().recordJoin(own, own, "own", LocalWork.UNKNOWN);
        registry.local().recordHeldVote(own, Vote.PREPARED, ReceiptsHeader.voteDetail(0), false);
    }

    @Test
    void commitNamesTheInitiatorAsThePreparerOfItsOwnBranch() {
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-1"));
        prepareOwnBranch();

        assertThat(registry.withPreparers(registry.sealForCompletion()))
                .isEqualTo(new CompletionIntent.Commit(List.of(
                        new BranchRequest("2", "bank", "prepared", null, "own"), request("1", "ledger", "i-1"))));
    }

    @Test
    void commitWithoutOtherHoldersNamesNoInstance() {
        prepareOwnBranch();

        assertThat(registry.withPreparers(registry.sealForCompletion()))
                .isEqualTo(new CompletionIntent.Commit(List.of(new BranchRequest("1", "bank", "prepared", null))));
    }

    @Test
    void sameBranchHeldByTwoInstancesForcesAnAbort() {
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-1"));
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-2"));

        assertThat(cause().reason()).isEqualTo("held-twice");
        assertThat(cause().detail()).contains("i-1").contains("i-2");
    }

    @Test
    void branchHeldOnlyByAFailedCallIsLeftOutAndAborted() {
        registry.calls().recordErrorResponse(registry.calls().open(), held("1", "i-1"));

        assertThat(registry.rollbackCause()).isEmpty();
        assertThat(registry.sealForCompletion())
                .isEqualTo(new CompletionIntent.NothingToCommit(List.of(request("1", "ledger", "i-1")), false));
    }

    @Test
    void heldBranchWithFailedWorkForcesAnAbortInEitherOrder() {
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-1"));
        registry.calls().recordErrorResponse(registry.calls().open(), held("1", "i-1"));
        assertThat(cause().reason()).isEqualTo("held-with-failed-work");

        BranchRegistry other = BranchRegistry.ofInitiator(BANK, false);
        other.calls().recordErrorResponse(other.calls().open(), held("1", "i-1"));
        other.calls().recordResponse(other.calls().open(), held("1", "i-1"));
        assertThat(other.rollbackCause().orElseThrow().reason()).isEqualTo("held-with-failed-work");
        assertThat(other.branchesToAbort()).containsExactly(request("1", "ledger", "i-1"));
    }

    @Test
    void lostCallToAHoldingParticipantForcesAnAbort() {
        BranchRegistry tolerant = BranchRegistry.ofInitiator(BANK, true);
        tolerant.calls().recordResponse(tolerant.calls().open(), held("1", "i-1"));
        tolerant.calls().recordLost(tolerant.calls().open(), LEDGER, "no answer");

        assertThat(tolerant.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
            assertThat(abort.cause().reason()).isEqualTo("lost-call");
            assertThat(abort.requestRequired()).isTrue();
        });
    }

    /** A coordinator rejects an abort with two different items for one id, and the branch would keep its locks. */
    @Test
    void abortListsTheBranchOfALostCallOnceIfARetryReportsItAsHeld() {
        registry.calls().recordLost(registry.calls().open(), LEDGER, "timeout");
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-1"));
        assertThat(registry.branchesToAbort()).containsExactly(request("1", "ledger", "i-1"));

        BranchRegistry failed = BranchRegistry.ofInitiator(BANK, false);
        failed.calls().recordLost(failed.calls().open(), LEDGER, "timeout");
        failed.calls().recordErrorResponse(failed.calls().open(), held("1", "i-1"));
        assertThat(failed.branchesToAbort()).containsExactly(request("1", "ledger", "i-1"));
    }

    @Test
    void abortListsABranchOnceThatACalleeReportsAsLostAndAsHeld() {
        BranchId nested = new BranchId("1.1");
        BranchesHeader both =
                new BranchesHeader(List.of(new Entry(nested, LEDGER, Vote.REFUSED), Entry.held(nested, LEDGER, "i-1")));

        registry.calls().recordResponse(registry.calls().open(), both);
        assertThat(registry.branchesToAbort()).containsExactly(request("1.1", "ledger", "i-1"));

        BranchRegistry failed = BranchRegistry.ofInitiator(BANK, false);
        failed.calls().recordErrorResponse(failed.calls().open(), both);
        assertThat(failed.sealForCompletion())
                .isEqualTo(new CompletionIntent.NothingToCommit(List.of(request("1.1", "ledger", "i-1")), false));
    }

    @Test
    void abortIsSentForAHeldBranch() {
        registry.calls().recordResponse(registry.calls().open(), held("1", "i-1"));
        registry.setRollbackOnly(new AbortCause("why", "because"));

        assertThat(registry.sealForCompletion())
                .isEqualTo(new CompletionIntent.Abort(
                        new AbortCause("why", "because"), List.of(request("1", "ledger", "i-1")), true));
    }

    @Test
    void abortIsSentForALeftOutHeldBranch() {
        registry.calls().recordErrorResponse(registry.calls().open(), held("1", "i-1"));
        registry.setRollbackOnly(new AbortCause("why", "because"));

        assertThat(registry.sealForCompletion())
                .isEqualTo(new CompletionIntent.Abort(
                        new AbortCause("why", "because"), List.of(request("1", "ledger", "i-1")), true));
    }

    @Test
    void locallyHeldBranchIsReportedOnSuccessButNotOnError() {
        BranchRegistry good = BranchRegistry.ofCall(new BranchId("4"), BANK);
        good.local().recordJoin(good.local().open(), new BranchId("4"), "i-1", LocalWork.UNKNOWN);
        good.calls().recordResponse(good.calls().open(), held("4.1", "i-2"));
        assertThat(good.sealAndReport().branches())
                .containsExactly(
                        Entry.held(new BranchId("4"), BANK, "i-1"), Entry.held(new BranchId("4.1"), LEDGER, "i-2"));

        BranchRegistry bad = BranchRegistry.ofCall(new BranchId("4"), BANK);
        bad.local().recordJoin(bad.local().open(), new BranchId("4"), "i-1", LocalWork.UNKNOWN);
        bad.calls().recordResponse(bad.calls().open(), held("4.1", "i-2"));
        assertThat(bad.sealAndReportFailure(List.of()).branches())
                .containsExactly(Entry.held(new BranchId("4.1"), LEDGER, "i-2"));
    }

    @Test
    void leftOutHeldBranchIsAlsoReportedOnError() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
        call.calls().recordErrorResponse(call.calls().open(), held("4.1", "i-2"));

        assertThat(call.sealAndReportFailure(List.of()).branches())
                .containsExactly(Entry.held(new BranchId("4.1"), LEDGER, "i-2"), notice("failed-work 4.1"));
    }

    @Test
    void noticeNamesAnyBranchIfTheIdsDoNotFit() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
        for (int i = 1; i <= 40; i++) {
            call.calls().recordErrorResponse(call.calls().open(), held("4." + i + ".1.1.1.1.1.1", "i-2"));
        }

        assertThat(call.sealAndReport().branches()).contains(notice("failed-work *"));
    }

    @Test
    void noticeAloneDoesNotPreventACommitAndIsNotListed() {
        Entry prepared = new Entry(new BranchId("1"), LEDGER, Vote.PREPARED);
        Entry notice = new Entry(new BranchId("1.f"), LEDGER, Vote.READ_ONLY, null, "failed-work *");
        registry.calls().recordResponse(registry.calls().open(), new BranchesHeader(List.of(prepared, notice)));

        assertThat(registry.sealForCompletion())
                .isEqualTo(new CompletionIntent.Commit(List.of(new BranchRequest("1", "ledger", "prepared", null))));
    }

    @Test
    void resumedSagaCannotCommitFailedWorkInABranchOfAnEarlierTurn() {
        BranchRegistry failed = resumed("1");
        failed.calls().recordErrorResponse(failed.calls().open(), held("1", "i-1"));
        BranchRegistry lost = resumed("1");
        lost.calls().recordLost(lost.calls().open(), null, "no answer");
        BranchRegistry leftOutEarlier = resumed("1");
        leftOutEarlier.calls().recordResponse(leftOutEarlier.calls().open(), held("2.1", "i-1"));

        assertThat(List.of(failed, lost, leftOutEarlier))
                .extracting(turn -> ((CompletionIntent.Abort) turn.sealForCompletion())
                        .cause()
                        .reason())
                .containsExactly("held-with-failed-work", "lost-call", "held-with-failed-work");
    }

    @Test
    void resumedSagaContinuesEarlierBranchesAndBeginsNewOnes() {
        BranchRegistry turn = resumed("1");
        turn.calls().recordResponse(turn.calls().open(), held("1", "i-1"));
        turn.calls().recordResponse(turn.calls().open(), held("r1.2", "i-2"));

        assertThat(turn.sealForCompletion()).isInstanceOf(CompletionIntent.Commit.class);
    }

    private static BranchRegistry resumed(String heldEarlier) {
        return BranchRegistry.ofResumedSaga(new BranchId("r1"), List.of(new BranchId(heldEarlier)), BANK, true);
    }

    private static Entry notice(String cause) {
        return new Entry(new BranchId("4.f"), BANK, Vote.READ_ONLY, null, cause);
    }

    @Test
    void branchHeldLocallyAndByAnotherInstanceForcesAnAbort() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), LEDGER);
        call.calls().recordResponse(call.calls().open(), held("4", "i-2"));
        call.local().recordJoin(call.local().open(), new BranchId("4"), "i-1", LocalWork.UNKNOWN);

        assertThat(call.rollbackCause().orElseThrow().reason()).isEqualTo("held-twice");
    }

    @Test
    void joiningAHeldBranchSupersedesAnEarlierAttempt() {
        LocalWork work = new LocalWork("Notes.write", false);
        registry.local().recordRollback(registry.local().open(), work);
        BranchId second = registry.local().open();

        registry.local().recordJoin(second, second, "i-1", work);

        assertThat(registry.sealForCompletion())
                .isEqualTo(new CompletionIntent.Commit(List.of(request("2", "bank", "i-1"))));
    }

    @Test
    void joiningAHeldBranchEndsTheLocalTransaction() {
        BranchId local = registry.local().open();
        registry.local().recordJoin(local, local, "i-1", LocalWork.UNKNOWN);

        assertThatIllegalStateException()
                .isThrownBy(() -> registry.local().recordVote(local, Vote.PREPARED))
                .withMessageContaining("a second time");
    }
}
