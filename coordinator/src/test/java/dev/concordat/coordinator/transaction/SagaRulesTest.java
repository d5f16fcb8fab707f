package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.RETENTION;
import static dev.concordat.coordinator.transaction.TransactionFixtures.START;
import static dev.concordat.coordinator.transaction.TransactionFixtures.TIMEOUT;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.failure;
import static dev.concordat.coordinator.transaction.TransactionFixtures.hazard;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.readOnly;
import static dev.concordat.coordinator.transaction.TransactionFixtures.resolve;
import static dev.concordat.coordinator.transaction.TransactionFixtures.retry;
import static dev.concordat.coordinator.transaction.TransactionFixtures.unvoted;
import static dev.concordat.coordinator.transaction.TransactionFixtures.upgrade;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the order and the retention of a saga's steps (R15, R16). */
class SagaRulesTest {

    private static final Duration MONTH = Duration.ofDays(30);

    private static BranchSpec step(String name) {
        return new BranchSpec(new BranchId(name), new ParticipantName("bank-" + name), null, null, null, true);
    }

    private static TestReplica saga(Duration timeout, String... steps) {
        TestReplica replica = TestReplica.after(upgrade().toArray(Command[]::new));
        replica.apply(new Command.Begin(ID, "trip", timeout, null, true));
        for (String name : steps) {
            replica.apply(enlist(step(name)));
        }
        return replica;
    }

    private static List<String> deliveredAfter(TestReplica replica, Command command) {
        replica.apply(command);
        return replica.deliveries();
    }

    private static Outcome outcome(TestReplica replica, String branch) {
        return replica.state().outcomeOf(ID, new BranchId(branch), null);
    }

    @Test
    void cancelsInReverseOrderOfEnlistmentAfterThePreparedBranches() {
        TestReplica replica = saga(TIMEOUT, "b", "c", "a");

        assertThat(deliveredAfter(replica, abort(prepared("a"), prepared("x"), prepared("b"), prepared("y"))))
                .containsExactly("x:abort", "y:abort");
        assertThat(deliveredAfter(replica, acknowledge("y"))).isEmpty();
        assertThat(deliveredAfter(replica, acknowledge("x"))).containsExactly("a:abort");
        assertThat(outcome(replica, "a")).isEqualTo(Outcome.ABORT);
        assertThat(outcome(replica, "c")).isEqualTo(Outcome.PENDING);
        assertThat(deliveredAfter(replica, acknowledge("c"))).as("out of turn").isEmpty();
        assertThat(deliveredAfter(replica, failure("a"))).isEmpty();
        assertThat(deliveredAfter(replica, acknowledge("a"))).containsExactly("c:abort");
        assertThat(deliveredAfter(replica, acknowledge("a"))).as("duplicate").isEmpty();
        assertThat(deliveredAfter(replica, acknowledge("c"))).containsExactly("b:abort");
    }

    @Test
    void commitCancelsStepsWithoutAVoteAndRejectsTheirLateVote() {
        TestReplica replica = saga(TIMEOUT, "1", "2", "3");

        assertThat(deliveredAfter(replica, commit(prepared("3")))).containsExactly("2:abort", "3:commit");
        assertThat(replica.reject(commit(prepared("1")))).isInstanceOf(Rejection.BranchConflict.class);
        List.of("2", "1", "3").forEach(name -> replica.apply(acknowledge(name)));
        replica.advance(RETENTION.minusMinutes(1));

        assertThat(replica.transaction().timeline().isSummary()).isTrue();
        assertThat(replica.transaction().isSaga()).isTrue();
        assertThat(replica.branch("1").state()).isEqualTo(BranchState.ABORTED);
        assertThat(outcome(replica, "1")).isEqualTo(Outcome.ABORT);
        assertThat(outcome(replica, "3")).isEqualTo(Outcome.COMMIT);
    }

    @Test
    void hazardStopsTheChainForAnyTimeUntilAnOperatorActs() {
        TestReplica replica = saga(TIMEOUT, "1", "2");
        replica.apply(abort());
        replica.apply(hazard("2"));

        assertThat(outstandingIn(replica.advance(MONTH).state())).isEmpty();
        assertThat(outcome(replica, "2")).isEqualTo(Outcome.PENDING);
        replica.apply(retry());
        assertThat(outstandingIn(replica.state())).map(TestReplica::shown).containsExactly("2:abort");
        assertThat(replica.branch("2").state()).isEqualTo(BranchState.ENLISTED);
        assertThat(deliveredAfter(replica, resolve("2"))).containsExactly("1:abort");
    }

    @Test
    void longSagaOutlastsTheHorizonAndIsForgottenOneRetentionAfterItsEnd() {
        TestReplica replica = saga(MONTH, "1").advance(MONTH.minusDays(1));
        assertThat(replica.state().table().unfinished()).isEmpty();
        assertThat(replica.state().table().activeSagas()).isOne();

        assertThat(deliveredAfter(replica, commit(prepared("1")))).containsExactly("1:commit");
        replica.apply(acknowledge("1"));

        assertThat(replica.state().table().activeSagas()).isZero();
        assertThat(replica.advance(RETENTION).transaction().timeline().isSummary())
                .isFalse();
        assertThat(replica.advance(TIMEOUT).reject(new Command.Begin(ID, null, MONTH, null, true)))
                .isInstanceOf(Rejection.OutcomeForgotten.class);
    }

    @Test
    void longSagaNeverCommitsAPreparedBranchEvenIfMaxLifetimeIsRaised() {
        TestReplica replica = saga(RETENTION.plusMillis(1), "1");
        assertThat(outcome(replica, "x")).isEqualTo(Outcome.ABORT);
        assertThat(outcome(saga(RETENTION), "x")).isEqualTo(Outcome.PENDING);
        replica.apply(new Command.AdoptPolicy(new Policy(MONTH, MONTH)));

        assertThat(List.of(enlist(prepared("x")), enlist(unvoted("x")), commit(prepared("x"))))
                .map(replica::reject)
                .hasOnlyElementsOfType(Rejection.OnlySteps.class);
        assertThat(replica.apply(enlist(readOnly("r")))).isInstanceOf(Reply.Accepted.class);
        assertThat(deliveredAfter(replica, abort(prepared("x")))).containsExactly("x:abort");
    }

    @Test
    void noStepStartsAfterTheDeadline() {
        TestReplica replica = saga(TIMEOUT, "1").advance(TIMEOUT);

        assertThat(replica.reject(enlist(step("2")))).isInstanceOf(Rejection.AlreadyDecided.class);
        assertThat(replica.deliveries()).containsExactly("1:abort");
    }

    @Test
    void keepsItsLocksUntilTheFirstStepIsCancelled() {
        TestReplica replica = saga(MONTH, "1", "2").advance(Duration.ofDays(2));
        replica.apply(new Command.Locking(
                1,
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(ID, null, TIMEOUT, null), List.of(new LockName("seat")), Duration.ZERO)));
        replica.apply(abort());
        replica.apply(acknowledge("2"));
        assertThat(replica.advance(MONTH).state().locks().isHolder(ID)).isTrue();

        replica.apply(acknowledge("1"));

        assertThat(replica.state().locks().isHolder(ID)).isFalse();
        assertThat(StateMachineVariant.PRODUCTION.restarted(replica.state())).isEqualTo(replica.state());
    }

    @Test
    void restoreContinuesACompensationAndPresumesNothingForAnActiveSaga() {
        TestReplica replica = saga(MONTH, "1", "2");
        assertThat(replica.state().restoredFromBackup(START).isLost(ID)).isTrue();

        replica.apply(abort());

        assertThat(outstandingIn(replica.state().restoredFromBackup(START)))
                .map(TestReplica::shown)
                .containsExactly("2:abort");
    }
}
