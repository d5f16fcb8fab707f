package dev.concordat.coordinator.runtime;

import static dev.concordat.coordinator.runtime.RuntimeFixture.branch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogStart;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests ids that are older than the log. */
class NewLogTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RuntimeFixture fixture = new RuntimeFixture();
    private final TransactionId older = fixture.idCreatedAt(RuntimeFixture.NOW.minusMillis(1));

    @Test
    void logOfAnOlderVersionGetsNoStartAndStillPresumesAborts() {
        assertThat(LogStart.isDue(CoordinatorState.empty())).isTrue();
        assertThat(LogStart.isDue(fixture.coordinator.applied())).isFalse();
        assertThat(fixture.coordinator.outcomes(List.of(new BranchInquiry(older, new BranchId("1"), true, null))))
                .containsExactly(Outcome.ABORT);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REQUESTED")
    void abortThatMayFollowALostCommitIsNotProposed(AbortReason reason) {
        startLog(Duration.ZERO);

        assertThat(RuntimeFixture.rejection(
                        fixture.access.apply(new Command.DecideAbort(older, reason, null, List.of()))))
                .isEqualTo(new Rejection.AbortUnproven(older));
        assertThat(fixture.coordinator.applied().table().find(older)).isNull();
    }

    @Test
    void commitRequestsThePreparedVotesAgainAndPresumesNothingAboutOtherBranches() {
        startLog(Duration.ZERO);

        Reply reply = fixture.commit(older, branch("1", Vote.PREPARED), branch("2", Vote.READ_ONLY));

        assertThat(RuntimeFixture.decided(reply).decision()).isEqualTo(Decision.COMMIT);
        assertThat(fixture.voting.requests.getFirst().branches()).containsExactly(new BranchId("1"));
        assertThat(outcomeOf("1")).isEqualTo(Outcome.COMMIT);
        assertThat(outcomeOf("3")).isEqualTo(Outcome.PENDING);
    }

    @Test
    void repeatedVoteNeedsNoReceipts() {
        startLog(Duration.ZERO);
        BranchSpec voted = branch("1", Vote.PREPARED);
        ReceiptTotals totals = new ReceiptTotals(Map.of(voted.branch(), 7L), true);
        CommitSpec spec = new CommitSpec(older, List.of(voted), TIMEOUT, Duration.ZERO).withReceipts(totals);

        PendingCall<Reply> commit = fixture.coordinator.beginCommit(spec, Requester.UNIDENTIFIED);

        assertThat(RuntimeFixture.decided(commit.await()).decision()).isEqualTo(Decision.COMMIT);
    }

    @Test
    void requestsOfASagaFromALostLogAreRejectedAsOlderThanTheLog() {
        startLog(Duration.ZERO);
        BranchSpec step =
                new BranchSpec(new BranchId("1"), new ParticipantName("hotel"), null, Vote.PREPARED, null, true);
        BranchSpec ofLaterTurn = new BranchSpec(new BranchId("t2.1"), step.participant(), null, Vote.PREPARED);

        assertThat(List.of(
                        fixture.commit(older, step),
                        fixture.commit(older, ofLaterTurn),
                        fixture.coordinator.enlist(older, step, Requester.UNIDENTIFIED),
                        fixture.coordinator.suspend(new Command.Suspend(older, 0, null, List.of(), null)),
                        fixture.coordinator.resume(new Command.Resume(older, 1, "claim", TIMEOUT, null))))
                .allSatisfy(reply ->
                        assertThat(RuntimeFixture.rejection(reply)).isInstanceOf(Rejection.OlderThanLog.class));
        assertThat(fixture.voting.requests).isEmpty();
    }

    @Test
    void sagaThatBeganInThisLogIsAbortedWithoutAStatement() {
        startLog(Duration.ZERO);
        fixture.coordinator.beginSaga(older, null, null, TIMEOUT, null, Requester.UNIDENTIFIED);

        fixture.coordinator.abort(older, null, List.of(branch("1", Vote.PREPARED)), Requester.UNIDENTIFIED);

        assertThat(outcomeOf("1")).isEqualTo(Outcome.ABORT);
        assertThat(outcomeOf("2")).isEqualTo(Outcome.PENDING);
    }

    @Test
    void expiryOfATransactionThatALockRequestBeganAgainIsNotItsOutcome() {
        startLog(Duration.ZERO);
        LockName lock = new LockName("stock");
        fixture.access.apply(new Command.Locking(
                1,
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(older, null, TIMEOUT, null), List.of(lock), Duration.ZERO)));
        fixture.advance(TIMEOUT);

        fixture.access.apply(new Command.AbortIfExpired(older));

        assertThat(fixture.coordinator.applied().locks().find(lock)).isNull();
        assertThat(outcomeOf("1")).isEqualTo(Outcome.PENDING);
        assertThat(RuntimeFixture.rejection(fixture.coordinator.find(older)))
                .isInstanceOf(Rejection.OlderThanLog.class);
    }

    @Test
    void coordinatorGeneratesNoIdThatIsOlderThanItsLog() {
        startLog(Duration.ofMinutes(4));

        Reply begun = fixture.coordinator.begin(null, TIMEOUT, Requester.UNIDENTIFIED);

        assertThat(begun)
                .isInstanceOfSatisfying(
                        Reply.Accepted.class,
                        accepted -> assertThat(accepted.transaction().id().createdAt())
                                .isEqualTo(RuntimeFixture.NOW.plus(Duration.ofMinutes(4))));
    }

    private void startLog(Duration offset) {
        fixture.coordinator.register(LogStart.record("n1", offset));
    }

    private Outcome outcomeOf(String branch) {
        return fixture.coordinator
                .outcomes(List.of(new BranchInquiry(older, new BranchId(branch), true, null)))
                .getFirst();
    }
}
