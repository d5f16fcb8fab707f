package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.START;
import static dev.concordat.coordinator.transaction.TransactionFixtures.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.CallCount;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallRulesTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final BranchSpec HELD = new BranchSpec(new BranchId("c1"), BANK, null, null, "i-1", false);

    private CoordinatorState state = Protocol.apply(
                    CoordinatorState.empty(), new Command.Begin(ID, null, TIMEOUT, null, false, "hash"), START)
            .state();

    @Test
    void commitRequestsTheVotesWithTheSumOfAllReportedReceipts() {
        report("c1", 5);
        report("c2", -2);
        report("c1", 5);

        assertThat(commit(2))
                .isEqualTo(new Reply.Rejected(
                        new Rejection.VotesMissing(ID, List.of(Branch.enlisted(HELD)), Map.of(HELD.branch(), 3L))));
        commit(2, HELD.withVote(Vote.PREPARED));
        assertThat(transaction()).isInstanceOf(Committing.class);
    }

    @Test
    void commitWithoutTheCountDecidesNothingOnceACallIsReported() {
        report("c1", 5);

        assertThat(commit(null, HELD.withVote(Vote.PREPARED)))
                .isEqualTo(new Reply.Rejected(new Rejection.CallsMissing(ID)));
        assertThat(transaction()).isInstanceOf(Active.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void wrongCountAbortsAndNamesBothNumbers(int calls) {
        report("c1", 5);

        commit(calls);

        assertAborting(AbortReason.VOTE_REFUSED, "expects " + calls + " calls, but the services have reported 1");
    }

    @Test
    void reportDuringTheVotingRoundAbortsTheCommit() {
        report("c1", 5);
        commit(1);
        report("c2", 0);

        commit(1, HELD.withVote(Vote.PREPARED));

        assertAborting(AbortReason.VOTE_REFUSED, "reported 2");
    }

    @Test
    void committedTransactionAcceptsNeitherAReportNorAnotherCount() {
        report("c1", 5);
        commit(1, HELD.withVote(Vote.PREPARED));
        GlobalTransaction committed = transaction();

        assertThat(List.of(report("c2", 1), commit(1), commit(null)))
                .containsOnly(new Reply.Accepted(committed, false));
        assertThat(commit(2)).isEqualTo(new Reply.Rejected(new Rejection.CallsConflict(ID, 2, 1)));
    }

    @Test
    void vetoAbortsTheBranchesOfAllCalls() {
        report("c1", 5);

        apply(new Command.ReportCall(
                ID,
                new BranchId("c2"),
                BANK,
                List.of(TransactionFixtures.prepared("c2")),
                new TreeMap<>(),
                "no funds"));

        assertAborting(AbortReason.VOTE_REFUSED, "a call to bank cannot commit: no funds");
        assertThat(transaction().branches().all()).hasSize(2);
    }

    @Test
    void reportAfterTheDeadlineAborts() {
        state = state.advancedTo(START.plus(TIMEOUT));

        report("c1", 5);

        assertAborting(AbortReason.DEADLINE_PASSED, "deadline-passed");
    }

    @Test
    void reportOfAConflictingBranchAborts() {
        report("c1", 5);

        apply(new Command.ReportCall(
                ID, new BranchId("c2"), BANK, List.of(TransactionFixtures.prepared("c1")), new TreeMap<>(), null));

        assertAborting(AbortReason.VOTE_REFUSED, "branch c1 conflicts");
    }

    @Test
    void callBeyondTheLimitAborts() {
        for (int call = 1; call <= CallCount.MAX; call++) {
            report("c" + call, 1);
        }
        assertThat(transaction()).isInstanceOf(Active.class);

        report("c0", 1);

        assertAborting(AbortReason.VOTE_REFUSED, "at most");
    }

    @Test
    void branchBeyondTheLimitAborts() {
        List<BranchSpec> all = List.of(TransactionFixtures.manyPrepared(Limits.MAX_BRANCHES));
        apply(new Command.ReportCall(ID, new BranchId("c0"), BANK, all, new TreeMap<>(), null));
        assertThat(transaction()).isInstanceOf(Active.class);

        report("c1", 1);

        assertAborting(AbortReason.VOTE_REFUSED, "at most");
    }

    @Test
    void transactionWithoutATicketCountsNoCalls() {
        state = CoordinatorState.empty();
        assertThat(commit(1, TransactionFixtures.prepared("1")))
                .isEqualTo(new Reply.Rejected(new Rejection.TransactionUnknown(ID)));
        apply(TransactionFixtures.begin());

        assertThat(List.of(report("c1", 5), commit(0)))
                .containsOnly(new Reply.Rejected(new Rejection.CallsNotCounted(ID)));
    }

    private void assertAborting(AbortReason reason, String detail) {
        assertThat(transaction()).isInstanceOfSatisfying(Aborting.class, aborting -> {
            assertThat(aborting.reason()).isEqualTo(reason);
            assertThat(aborting.timeline().events().getLast().detail()).contains(detail);
        });
    }

    private Reply report(String call, long receipt) {
        return apply(new Command.ReportCall(
                ID, new BranchId(call), BANK, List.of(HELD), new TreeMap<>(Map.of(HELD.branch(), receipt)), null));
    }

    private Reply commit(@Nullable Integer calls, BranchSpec... voted) {
        return apply(new Command.DecideCommit(ID, List.of(voted), null, null, null, calls));
    }

    private Reply apply(Command command) {
        Transition transition = Protocol.apply(state, command, START);
        state = transition.state();
        return transition.reply();
    }

    private GlobalTransaction transaction() {
        return Objects.requireNonNull(state.find(ID));
    }
}
