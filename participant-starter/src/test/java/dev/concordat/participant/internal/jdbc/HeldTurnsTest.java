package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Conclusion;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the order in which calls use a held transaction, and the effect of a connection failure. */
@Timeout(60)
class HeldTurnsTest {

    private final HeldBench bench = new HeldBench(1);

    HeldTurnsTest() throws SQLException {}

    @AfterEach
    void close() {
        bench.held.close();
    }

    private FutureTask<HeldWork> beginElsewhere(BranchScope scope) {
        FutureTask<HeldWork> begun = new FutureTask<>(() -> bench.begin(scope));
        Thread thread = new Thread(begun);
        thread.setDaemon(true);
        thread.start();
        return begun;
    }

    @Test
    void concurrentCallWaitsForTheActiveOne() throws Exception {
        HeldWork first = bench.begin(HeldBench.call("1"));
        FutureTask<HeldWork> second = beginElsewhere(HeldBench.call("2"));
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        first.commit();
        first.scope().endStays(HeldEnlistment.End.KEPT);

        assertThat(second.get().savepoint()).isEqualTo("concordat_1");
    }

    @Test
    void workOfTheSameCallOnAnotherThreadWaitsForTheFirst() throws Exception {
        BranchScope initiator = HeldBench.initiator();
        HeldWork first = bench.begin(initiator);
        FutureTask<HeldWork> second = beginElsewhere(initiator);
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        first.commit();

        assertThat(second.get().savepoint()).isEqualTo("concordat_1");
    }

    @Test
    void callThatTimesOutWhileWaitingIsRefused() throws SQLException {
        bench.begin(HeldBench.call("1"));

        assertThatThrownBy(beginElsewhere(HeldBench.initiator(HeldBench.ID, Duration.ofMillis(100)))::get)
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("until the transaction timed out");
    }

    @Test
    void waitingCallIsNotifiedWhenTheTransactionEnds() throws SQLException {
        HeldWork first = bench.begin(HeldBench.call("1"));
        FutureTask<HeldWork> second = beginElsewhere(HeldBench.call("2"));
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        bench.held.decided(first.key(), "it is aborted");

        assertThatThrownBy(second::get).hasMessageContaining("it is aborted");
    }

    @Test
    void endedWorkIsInactiveAndNeedsNoRollback() throws SQLException {
        HeldWork work = bench.begin(HeldBench.call("1"));
        bench.held.decided(work.key(), "it is aborted");
        bench.sent.clear();

        assertThatThrownBy(() -> work.uses("select 1")).isInstanceOf(BranchRefusedException.class);
        work.rollBack();

        assertThat(bench.sent).isEmpty();
    }

    @Test
    void theInitiatorCommitsWithTheOneBranchThatItHeldOpen() throws SQLException {
        BranchScope initiator = HeldBench.initiator();
        HeldWork first = bench.begin(initiator);
        first.commit();
        bench.begin(initiator).commit();

        initiator
                .voteStays()
                .forEach(vote -> initiator.branches().heldVoted(vote.branch(), vote.vote(), vote.detail()));

        assertThat(initiator.branches().conclusion())
                .isInstanceOfSatisfying(Conclusion.Commit.class, commit -> assertThat(commit.branches())
                        .hasSize(1));
    }

    @Test
    void failedBeginLeavesNothingAndMayBeRetried() throws SQLException {
        bench.failing = "set local application_name";
        assertThatThrownBy(() -> bench.begin(HeldBench.call("1"))).isInstanceOf(SQLException.class);
        assertThat(bench.held.holds(HeldBench.ID)).isFalse();

        bench.failing = "nothing";

        assertThat(bench.begin(HeldBench.call("2"))).isNotNull();
    }

    @Test
    void failedSavepointEndsTheHeldTransaction() throws SQLException {
        BranchScope first = HeldBench.call("1");
        bench.begin(first).commit();
        first.endStays(HeldEnlistment.End.KEPT);
        HeldWork second = bench.begin(HeldBench.call("2"));
        bench.failing = "rollback to savepoint";

        assertThatThrownBy(second::rollBack).isInstanceOf(SQLException.class);

        assertThat(bench.held.holds(HeldBench.ID)).isFalse();
        assertThat(bench.sent).endsWith("rollback", "auto-commit", "close");
    }

    @Test
    void connectionIsAbortedIfRollbackOrReturnFails() throws SQLException {
        BranchKey first = bench.begin(HeldBench.call("1")).key();
        bench.failing = "rollback";
        bench.held.decided(first, "it is aborted");
        assertThat(bench.sent).endsWith("abort", "close");

        HeldBench another = new HeldBench(1);
        BranchKey second = another.begin(HeldBench.call("1")).key();
        another.failing = "auto-commit";
        another.held.decided(second, "it is aborted");

        assertThat(another.sent).endsWith("rollback", "abort", "close");
    }

    /** The call that began the transaction has rolled everything back, so no other work is lost. */
    @Test
    void waitingCallStartsANewTransactionAfterARollback() throws Exception {
        HeldWork first = bench.begin(HeldBench.call("1"));
        BranchScope later = HeldBench.call("2");
        FutureTask<HeldWork> second = beginElsewhere(later);
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        first.rollBack();

        assertThat(second.get().savepoint()).isNull();
        second.get().commit();
        later.branches().seal();
        assertThat(later.branches().rollbackOnly()).isEmpty();
    }

    @Test
    void refusedWorkAbortsTheGlobalTransaction() throws SQLException {
        bench.begin(HeldBench.call("1"));
        BranchScope late = HeldBench.initiator(HeldBench.ID, Duration.ofMillis(100));
        assertThatThrownBy(beginElsewhere(late)::get).isInstanceOf(ExecutionException.class);

        late.branches().seal();

        assertThat(late.branches().rollbackOnly()).isPresent();
    }

    @Test
    void interruptedWaiterIsRefusedAndStaysInterrupted() throws SQLException {
        bench.begin(HeldBench.call("1"));
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> bench.begin(HeldBench.call("2"))).hasMessageContaining("was interrupted");

        assertThat(Thread.interrupted()).isTrue();
    }
}
