package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.TIMEOUT;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.upgrade;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the suspension of sagas (R17). */
class TurnRulesTest {

    private static final BranchSpec STEP =
            new BranchSpec(new BranchId("1"), new ParticipantName("bank-1"), null, null, null, true);

    private final TestReplica replica = TestReplica.after(upgrade().toArray(Command[]::new));

    TurnRulesTest() {
        replica.apply(new Command.Begin(ID, "trip", Duration.ofMinutes(20), "shop", true));
        replica.apply(enlist(STEP));
    }

    private static Command suspend(int turn, @Nullable String claim, BranchSpec... votes) {
        return new Command.Suspend(ID, turn, claim, List.of(votes), "shop");
    }

    private static Command resume(int turn, String claim) {
        return new Command.Resume(ID, turn, claim, TIMEOUT, "shop");
    }

    private static Command marker(String id, @Nullable String instance) {
        return enlist(
                new BranchSpec(new BranchId(id), new ParticipantName("shop"), null, Vote.READ_ONLY, instance, false));
    }

    private Active saga() {
        return (Active) replica.transaction();
    }

    private void accept(Command... commands) {
        assertThat(List.of(commands)).map(replica::apply).hasOnlyElementsOfType(Reply.Accepted.class);
    }

    @Test
    void turnsCostNoBranchAndBoundedMemory() {
        accept(suspend(0, null, prepared("1")));
        for (int turn = 1; turn <= 200; turn++) {
            accept(resume(turn, "a"), suspend(turn, "a"));
        }

        assertThat(saga().branches().all()).map(Branch::vote).containsExactly(Vote.PREPARED);
        assertThat(saga().timeline().events()).hasSize(Timeline.MAX_REPEATABLE_SIZE);
        assertThat(replica.state().table().longestRunningSagas(1)).isEmpty();
    }

    @Test
    void lateAndRepeatedCommandsDoNotAffectAnotherTurn() {
        accept(suspend(0, null), resume(1, "a"), resume(1, "a"), suspend(0, null));
        assertThat(List.of(resume(1, "b"), resume(2, "b"), suspend(1, "b"), suspend(2, "b")))
                .map(replica::reject)
                .hasOnlyElementsOfType(Rejection.TurnConflict.class);
        assertThat(replica.state().table().longestRunningSagas(1)).containsExactly(saga());

        accept(suspend(1, "a"));
        assertThat(replica.reject(resume(1, "a"))).isInstanceOf(Rejection.TurnConflict.class);
    }

    @Test
    void suspendThatOvertakesItsResumeMakesItFail() {
        accept(suspend(0, null), suspend(1, "a"));

        assertThat(replica.reject(resume(1, "a"))).isInstanceOf(Rejection.TurnConflict.class);
        accept(resume(2, "b"));
    }

    @Test
    void repeatedSuspendSucceedsAfterALaterRequestHasCommitted() {
        accept(suspend(0, null, prepared("1")), resume(1, "a"), commit(), suspend(0, null, prepared("1")));

        assertThat(replica.reject(resume(2, "b"))).isInstanceOf(Rejection.AlreadyDecided.class);
    }

    @Test
    void rejectedVotesLeaveTheTurnRunning() {
        assertThat(replica.reject(suspend(0, null, TransactionFixtures.manyPrepared(70))))
                .isInstanceOfAny(Rejection.TooManyBranches.class, Rejection.BranchConflict.class);
        assertThat(saga().turn().suspended()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resumeAbortsASagaWhoseRequestHasExceededItsTimeout(boolean byMarker) {
        String claim = replica.state().now().plus(TIMEOUT).millis() + ":x";
        accept(marker("suspended.1", null), byMarker ? marker("resumed.1", claim) : resume(1, "a"));
        assertThat(replica.reject(resume(1, "b"))).isInstanceOf(Rejection.TurnConflict.class);

        replica.advance(TIMEOUT).apply(resume(1, "b"));

        assertThat(replica.deliveries()).containsExactly("1:abort");
    }

    @Test
    void markersAndCommandsTakeTurns() {
        accept(suspend(0, null));
        assertThat(TurnMarkers.missingIn(saga())).isEqualTo(new BranchId("suspended.1"));
        accept(marker("resumed.1", "1790000000000000:x"));
        assertThat(replica.reject(resume(1, "a"))).isInstanceOf(Rejection.TurnConflict.class);

        accept(marker("suspended.2", null), resume(2, "a"), marker("suspended.2", null));
        assertThat(replica.reject(marker("resumed.2", "1:y"))).isInstanceOf(Rejection.BranchConflict.class);

        accept(suspend(2, "a"), marker("resumed.2", "1:y"));
        assertThat(saga().branches().all())
                .map(branch -> branch.id().value())
                .containsExactly("1", "suspended.1", "resumed.1", "suspended.2", "resumed.2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suspensionReleasesOnlyTheCompletionLockAndOnlyWithoutPreparedBranches(boolean hasPrepared) {
        LockName completion = new LockName("concordat:completion:1");
        LockName seat = new LockName("seat");
        replica.apply(new Command.Locking(
                1,
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(ID, null, TIMEOUT, null), List.of(completion, seat), Duration.ZERO)));

        accept(suspend(0, null, prepared(hasPrepared ? "2" : "1")));

        assertThat(replica.state().locks().find(seat)).isNotNull();
        assertThat(replica.state().locks().find(completion) != null).isEqualTo(hasPrepared);
    }
}
