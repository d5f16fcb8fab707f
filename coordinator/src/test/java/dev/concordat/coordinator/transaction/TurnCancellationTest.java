package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.TIMEOUT;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.expire;
import static dev.concordat.coordinator.transaction.TransactionFixtures.hazard;
import static dev.concordat.coordinator.transaction.TransactionFixtures.resolve;
import static dev.concordat.coordinator.transaction.TransactionFixtures.retry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the cancellation of one turn (R21), and the prepared branches of a long saga (R22). */
class TurnCancellationTest {

    private static final int LEVEL = ClusterNodes.TURN_CANCELLATION_LEVEL;
    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final HeartbeatTerms TERMS = new HeartbeatTerms(Duration.ofSeconds(5), 3);

    private final TestReplica replica = TestReplica.after(
            new Command.AnnounceNode(new ClusterNode("n1", "http://n1", LEVEL, "test")),
            new Command.RaiseLevel(LEVEL, List.of("n1")));

    private static Command begin(Duration timeout) {
        return new Command.Begin(ID, "trip", timeout, null, true);
    }

    private static BranchSpec prepared(String id) {
        return unvoted(id).withVote(Vote.PREPARED);
    }

    private static BranchSpec readOnly(String id) {
        return unvoted(id).withVote(Vote.READ_ONLY);
    }

    private static BranchSpec unvoted(String id) {
        return new BranchSpec(new BranchId(id), BANK, null, null);
    }

    private static Command step(String id) {
        return enlist(new BranchSpec(new BranchId(id), BANK, null, null, null, true));
    }

    private static Command suspend(int turn, BranchSpec... votes) {
        return new Command.Suspend(ID, turn, turn == 0 ? null : "a", List.of(votes), null);
    }

    private static Command resume(int turn) {
        return new Command.Resume(ID, turn, "a", TIMEOUT, null, TERMS);
    }

    private static Command cancel(int turn, BranchSpec... listed) {
        return new Command.CancelTurn(
                ID, turn, turn == 0 ? null : "a", AbortReason.REQUESTED, "failed", List.of(listed), null);
    }

    private static Command lock(long request, String name) {
        return new Command.Locking(
                request,
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(ID, null, TIMEOUT, null), List.of(new LockName(name)), Duration.ZERO));
    }

    private Active saga() {
        return (Active) replica.transaction();
    }

    private void accept(Command... commands) {
        assertThat(List.of(commands)).map(replica::apply).hasOnlyElementsOfType(Reply.Accepted.class);
    }

    private void resumeLongSaga() {
        accept(begin(Duration.ofDays(3)), step("1"), suspend(0, prepared("1")), resume(1));
    }

    private Outcome outcome(String branch) {
        return replica.state().outcomeOf(ID, new BranchId(branch), null);
    }

    private List<String> deliveredAfter(Command command) {
        accept(command);
        return replica.deliveries();
    }

    @Test
    void undoesOnlyTheTurnLastStepFirstAndThenSuspends() {
        resumeLongSaga();
        accept(step("t1.1"), step("t1.2"), enlist(prepared("t1.guard")));

        assertThat(deliveredAfter(cancel(1, prepared("t1.2")))).containsExactly("t1.guard:abort");
        assertThat(replica.state().table().unfinished()).containsExactly(ID);
        assertThat(replica.state().table().activeSagas()).isOne();
        assertThat(deliveredAfter(acknowledge("t1.guard"))).containsExactly("t1.2:abort");
        assertThat(List.of("1", "t1.1", "t1.2", "t1.unlisted"))
                .map(this::outcome)
                .containsExactly(Outcome.PENDING, Outcome.PENDING, Outcome.ABORT, Outcome.ABORT);
        assertThat(deliveredAfter(acknowledge("t1.2"))).containsExactly("t1.1:abort");
        assertThat(replica.reject(resume(2))).isInstanceOf(Rejection.TurnConflict.class);

        accept(acknowledge("t1.1"), cancel(1));
        assertThat(replica.state().table().unfinished()).isEmpty();
        accept(resume(2), step("t2.1"));
        assertThat(deliveredAfter(commit(prepared("t2.1")))).containsExactly("1:commit", "t2.1:commit");
        assertThat(outcome("t1.2")).isEqualTo(Outcome.ABORT);
    }

    @Test
    void rejectsTheLateRequestsOfACancelledTurnAtEveryStage() {
        resumeLongSaga();
        List<Command> late = List.of(
                commit(prepared("t1.1")),
                commit(readOnly("t1.0turn")),
                abort(readOnly("t1.0turn")),
                suspend(1, prepared("t1.1")));
        accept(step("t1.1"));

        for (Command next : List.of(cancel(1), acknowledge("t1.1"), resume(2), cancel(2), resume(3), commit())) {
            assertThat(replica.apply(next)).isInstanceOf(Reply.Accepted.class);
            assertThat(late).map(replica::reject).hasOnlyElementsOfType(Rejection.TurnCancelled.class);
            assertThat(replica.apply(step("t1.2"))).isInstanceOf(Reply.Rejected.class);
            assertThat(replica.apply(resume(1))).isInstanceOf(Reply.Rejected.class);
        }
    }

    @Test
    void lateCancellationLeavesAnEndedOrLaterTurnAlone() {
        resumeLongSaga();
        accept(step("t1.1"), suspend(1, prepared("t1.1")));
        assertThat(replica.reject(cancel(1))).isInstanceOf(Rejection.TurnConflict.class);

        accept(resume(2));
        assertThat(List.of(cancel(0), cancel(1)))
                .map(replica::reject)
                .hasOnlyElementsOfType(Rejection.TurnConflict.class);

        accept(cancel(2), suspend(1, prepared("t1.1")), resume(3));
        assertThat(deliveredAfter(commit(prepared("t1.1")))).containsExactly("1:commit", "t1.1:commit");
    }

    @Test
    void failedTurnsUseUpNeitherBranchesNorMemory() {
        resumeLongSaga();
        for (int turn = 1; turn <= 200; turn++) {
            accept(step("t" + turn + ".1"), cancel(turn), acknowledge("t" + turn + ".1"), resume(turn + 1));
        }

        assertThat(saga().branches().all()).hasSize(1);
        assertThat(saga().timeline().events()).hasSizeLessThanOrEqualTo(Timeline.MAX_REPEATABLE_SIZE + 2);
    }

    @Test
    void firstTurnEndsWithItsSaga() {
        accept(begin(Duration.ofDays(3)), step("1"));

        assertThat(deliveredAfter(cancel(0))).containsExactly("1:abort");
        assertThat(replica.transaction()).isInstanceOf(Aborting.class);
    }

    @Test
    void turnThatMayHaveWrittenInAnEarlierConversationEndsWithItsSaga() {
        accept(begin(Duration.ofMinutes(10)), suspend(0, unvoted("held")), resume(1));

        assertThat(deliveredAfter(cancel(1))).containsExactly("held:abort");
    }

    @Test
    void abortOfTheSagaContinuesTheCancelsInOrder() {
        resumeLongSaga();
        accept(step("t1.1"), step("t1.2"), cancel(1), acknowledge("t1.2"));

        assertThat(deliveredAfter(abort())).containsExactly("t1.1:abort");
        assertThat(deliveredAfter(acknowledge("t1.1"))).containsExactly("1:abort");
    }

    @Test
    void hazardBlocksTheNextTurnUntilAnOperatorActsAndAResolvedStepNeverCommits() {
        resumeLongSaga();
        accept(step("t1.1"), step("t1.2"), cancel(1, prepared("t1.2")), hazard("t1.2"));
        assertThat(outcome("t1.2")).isEqualTo(Outcome.PENDING);

        accept(retry());
        assertThat(replica.effects()).hasAtLeastOneElementOfType(Effect.DeliverNow.class);
        assertThat(replica.reject(resolve("1"))).isInstanceOf(Rejection.NotResolvable.class);
        assertThat(deliveredAfter(resolve("t1.2"))).containsExactly("t1.1:abort");

        accept(acknowledge("t1.1"), resume(2), cancel(2), resume(3));
        assertThat(replica.reject(commit(prepared("t1.2")))).isInstanceOf(Rejection.TurnCancelled.class);
        assertThat(deliveredAfter(commit())).containsExactly("1:commit");
        assertThat(replica.branch("t1.2").state()).isEqualTo(BranchState.RESOLVED);
        assertThat(outcome("t1.2")).isEqualTo(Outcome.ABORT);
    }

    @Test
    void releasesOnlyTheLocksOfTheTurnAndOnlyAfterItsLastCancel() {
        accept(begin(Duration.ofDays(3)));
        replica.apply(lock(1, "earlier"));
        accept(suspend(0), resume(1), step("t1.1"));
        replica.apply(lock(2, "earlier"));
        replica.apply(lock(3, "own"));

        accept(cancel(1));
        assertThat(replica.state().locks().locks()).hasSize(2);
        accept(acknowledge("t1.1"));

        assertThat(replica.state().locks().locks()).map(Lock::name).containsExactly(new LockName("earlier"));
    }

    @Test
    void resumeCancelsAnExpiredTurnThatHasDeclaredHeartbeats() {
        resumeLongSaga();
        accept(step("t1.1"));

        assertThat(replica.advance(TIMEOUT).reject(resume(2))).isInstanceOf(Rejection.TurnConflict.class);

        assertThat(replica.deliveries()).containsExactly("t1.1:abort");
    }

    @Test
    void longSagaCommitsThePreparedBranchesOfItsLastTurnOnly() {
        accept(begin(Duration.ofDays(3)), suspend(0));
        replica.advance(Duration.ofDays(2));
        accept(resume(1), enlist(prepared("t1.guard")));

        assertThat(List.of(suspend(1), enlist(prepared("x")), commit(prepared("x"))))
                .map(replica::reject)
                .hasOnlyElementsOfType(Rejection.OnlySteps.class);
        assertThat(List.of("t1.1", "x")).map(this::outcome).containsExactly(Outcome.PENDING, Outcome.ABORT);
        assertThat(deliveredAfter(commit(prepared("t1.1")))).containsExactly("t1.guard:commit", "t1.1:commit");
    }

    @Test
    void preparedBranchOfALongSagaEndsWithTheTimeoutOfItsTurn() {
        resumeLongSaga();
        accept(enlist(prepared("t1.guard")));
        replica.advance(TIMEOUT);

        assertThat(outcome("t1.1")).isEqualTo(Outcome.ABORT);
        assertThat(replica.reject(commit(prepared("t1.1")))).isInstanceOf(Rejection.OnlySteps.class);
        assertThat(replica.state().expiredAt(replica.state().now(), 1)).containsExactly(ID);
        assertThat(deliveredAfter(expire())).containsExactly("t1.guard:abort");
        assertThat(replica.state().expiredAt(replica.state().now(), 1)).isEmpty();
    }

    @Test
    void preparedBranchOfAFirstTurnEndsWithMaxLifetime() {
        accept(begin(Duration.ofDays(3)), enlist(prepared("guard")));
        replica.advance(Policy.DEFAULT.maxLifetime());

        assertThat(deliveredAfter(expire())).containsExactly("guard:abort");
    }
}
