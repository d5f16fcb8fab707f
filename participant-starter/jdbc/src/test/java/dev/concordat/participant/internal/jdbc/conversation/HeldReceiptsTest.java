package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CallBranches;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment.Outcome;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.ReceiptTotals;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a held transaction votes with the sum of the receipts that its kept executions have reported. */
class HeldReceiptsTest {

    private static final BranchId HELD = new BranchId("1");

    private final ConversationFixture fixture = new ConversationFixture(1);

    HeldReceiptsTest() throws SQLException {}

    @AfterEach
    void close() {
        fixture.held.close();
    }

    @Test
    void everyVoteHasTheSumOfTheReportedReceipts() throws SQLException {
        long first = receiptOf(keep("1"));
        long second = receiptOf(keep("2"));

        assertThat(first).isNotZero().isNotEqualTo(second);
        assertThat(voteDetail()).isEqualTo(ReceiptsHeader.voteDetail(first + second));
        assertThat(voteDetail()).isEqualTo(ReceiptsHeader.voteDetail(first + second));
    }

    @Test
    void undoneCallRemovesTheReceiptsOfItsNestedCalls() throws SQLException {
        long first = receiptOf(keep("1"));
        BranchScope failing = ConversationFixture.call("2");
        fixture.begin(failing).commit();
        keep("2.1.1");

        failing.enlistments().endAll(Outcome.UNDONE);

        assertThat(voteDetail()).isEqualTo(ReceiptsHeader.voteDetail(first));
    }

    @Test
    void workThatTheDatabaseKeptFromWritingDrawsZero() throws SQLException {
        long first = receiptOf(keep("1"));
        when(fixture.current().isReadOnly()).thenReturn(true);

        assertThat(receiptOf(keep("2"))).isZero();
        assertThat(voteDetail()).isEqualTo(ReceiptsHeader.voteDetail(first));
    }

    @Test
    void callWhoseWorkWasRolledBackDrawsNoReceipt() throws SQLException {
        long first = receiptOf(keep("1"));
        BranchScope call = ConversationFixture.call("2");
        fixture.begin(call).rollBack();

        call.enlistments().endAll(Outcome.KEPT);

        assertThat(voteDetail()).isEqualTo(ReceiptsHeader.voteDetail(first));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void initiatorComparesItsOwnBranch(boolean accepted) throws SQLException {
        BranchScope initiator = ConversationFixture.initiator();
        fixture.begin(initiator).commit();
        CallBranches calls = initiator.branches().calls();
        BranchId call = calls.open();
        BranchRegistry callback = keep(call.value()).branches();
        if (accepted) {
            calls.recordResponse(call, callback.sealAndReport(), callback.receipts());
        } else {
            calls.recordResponse(call, new BranchesHeader(List.of()));
        }

        prepareOwnBranches(initiator);

        assertThat(initiator.branches().rollbackCause().map(AbortCause::reason).orElse("none"))
                .isEqualTo(accepted ? "none" : "lost-call");
    }

    @Test
    void initiatorAbortsIfTheReceiptOfACallBackIsLost() throws SQLException {
        BranchScope initiator = ConversationFixture.initiator();
        fixture.begin(initiator).commit();
        BranchId call = initiator.branches().calls().open();
        initiator
                .branches()
                .calls()
                .recordResponse(call, keep(call.value()).branches().sealAndReport());

        prepareOwnBranches(initiator);

        assertThat(initiator.branches().rollbackCause().orElseThrow().detail()).contains("Concordat-Receipts");
    }

    @Test
    void receiptForABranchThatTheResponseDoesNotListAborts() {
        BranchRegistry initiator = ConversationFixture.initiator().branches();

        initiator.calls().recordResponse(initiator.calls().open(), new BranchesHeader(List.of()), Map.of(HELD, 7L));

        assertThat(initiator.rollbackCause().orElseThrow().detail()).contains("Concordat-Branches");
    }

    @Test
    void branchOfAnEarlierSagaTurnHasNoTotal() {
        ParticipantName bank = new ParticipantName("bank");
        BranchRegistry turn = BranchRegistry.ofResumedSaga(new BranchId("t1"), List.of(HELD), bank, false);
        BranchId call = turn.calls().open();
        BranchesHeader branches = new BranchesHeader(
                List.of(BranchesHeader.Entry.held(HELD, bank, "i-1"), BranchesHeader.Entry.held(call, bank, "i-2")));

        turn.calls().recordResponse(call, branches, Map.of(HELD, 5L, call, 7L));

        assertThat(turn.receiptsForCommit()).isEqualTo(new ReceiptTotals(Map.of(call, 7L), false));
    }

    private static void prepareOwnBranches(BranchScope initiator) {
        initiator
                .enlistments()
                .prepareAll()
                .forEach(vote -> initiator
                        .branches()
                        .local()
                        .recordHeldVote(vote.branch(), vote.vote(), vote.detail(), vote.hasCalls()));
    }

    private BranchScope keep(String call) throws SQLException {
        BranchScope scope = ConversationFixture.call(call);
        fixture.begin(scope).commit();
        scope.enlistments().endAll(Outcome.KEPT);
        return scope;
    }

    private static long receiptOf(BranchScope execution) {
        assertThat(execution.branches().receipts()).containsOnlyKeys(HELD);
        return execution.branches().receipts().values().iterator().next();
    }

    private @Nullable String voteDetail() {
        return fixture.held
                .vote(ConversationFixture.initiator().key(HELD))
                .orElseThrow()
                .detail();
    }
}
