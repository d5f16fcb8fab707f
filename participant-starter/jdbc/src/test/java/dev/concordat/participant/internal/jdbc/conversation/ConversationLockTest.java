package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the order in which calls use a held transaction, and the effect of a connection failure. */
@Timeout(60)
class ConversationLockTest {

    private final ConversationFixture fixture = new ConversationFixture(1);

    ConversationLockTest() throws SQLException {}

    @AfterEach
    void close() {
        fixture.held.close();
    }

    private FutureTask<HeldWork> beginElsewhere(BranchScope scope) {
        FutureTask<HeldWork> begun = new FutureTask<>(() -> fixture.begin(scope));
        Thread thread = new Thread(begun);
        thread.setDaemon(true);
        thread.start();
        return begun;
    }

    @Test
    void concurrentCallWaitsForTheActiveOne() throws Exception {
        HeldWork first = fixture.begin(ConversationFixture.call("1"));
        FutureTask<HeldWork> second = beginElsewhere(ConversationFixture.call("2"));
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        first.commit();
        first.scope().enlistments().endAll(HeldEnlistment.Outcome.KEPT);

        assertThat(second.get().savepoint()).isEqualTo("concordat_1");
    }

    @Test
    void workOfTheSameCallOnAnotherThreadWaitsForTheFirst() throws Exception {
        BranchScope initiator = ConversationFixture.initiator();
        HeldWork first = fixture.begin(initiator);
        FutureTask<HeldWork> second = beginElsewhere(initiator);
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        first.commit();

        assertThat(second.get().savepoint()).isEqualTo("concordat_1");
    }

    @Test
    void callThatTimesOutWhileWaitingIsRefused() throws SQLException {
        fixture.begin(ConversationFixture.call("1"));

        assertThatThrownBy(
                        beginElsewhere(ConversationFixture.initiator(ConversationFixture.ID, Duration.ofMillis(100)))
                                ::get)
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("until the transaction timed out");
    }

    @Test
    void waitingCallIsNotifiedWhenTheTransactionEnds() throws SQLException {
        HeldWork first = fixture.begin(ConversationFixture.call("1"));
        FutureTask<HeldWork> second = beginElsewhere(ConversationFixture.call("2"));
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        fixture.held.abortIfHeld(first.key(), "it is aborted");

        assertThatThrownBy(second::get).hasMessageContaining("it is aborted");
    }

    @Test
    void endedWorkIsInactiveAndNeedsNoRollback() throws SQLException {
        HeldWork work = fixture.begin(ConversationFixture.call("1"));
        fixture.held.abortIfHeld(work.key(), "it is aborted");
        fixture.sent.clear();

        assertThatThrownBy(() -> work.inspectSql("select 1")).isInstanceOf(BranchRefusedException.class);
        work.rollBack();

        assertThat(fixture.sent).isEmpty();
    }

    @Test
    void theInitiatorCommitsWithTheOneBranchThatItHeldOpen() throws SQLException {
        BranchScope initiator = ConversationFixture.initiator();
        HeldWork first = fixture.begin(initiator);
        first.commit();
        fixture.begin(initiator).commit();

        initiator
                .enlistments()
                .prepareAll()
                .forEach(vote -> initiator
                        .branches()
                        .local()
                        .recordHeldVote(vote.branch(), vote.vote(), vote.detail(), vote.hasCalls()));

        assertThat(initiator.branches().sealForCompletion())
                .isInstanceOfSatisfying(
                        CompletionIntent.Commit.class,
                        commit -> assertThat(commit.branches()).hasSize(1));
    }

    @Test
    void failedBeginLeavesNothingAndMayBeRetried() throws SQLException {
        fixture.failing = "mark";
        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("1"))).isInstanceOf(SQLException.class);
        assertThat(fixture.held.holds(ConversationFixture.ID)).isFalse();

        fixture.failing = "nothing";

        assertThat(fixture.begin(ConversationFixture.call("2"))).isNotNull();
    }

    @Test
    void failedSavepointEndsTheHeldTransaction() throws SQLException {
        BranchScope first = ConversationFixture.call("1");
        fixture.begin(first).commit();
        first.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        HeldWork second = fixture.begin(ConversationFixture.call("2"));
        fixture.failing = "rollback to savepoint";

        assertThatThrownBy(second::rollBack).isInstanceOf(SQLException.class);

        assertThat(fixture.held.holds(ConversationFixture.ID)).isFalse();
        assertThat(fixture.sent).endsWith("rollback", "auto-commit", "close");
    }

    @Test
    void connectionIsAbortedIfRollbackOrReturnFails() throws SQLException {
        BranchKey first = fixture.begin(ConversationFixture.call("1")).key();
        fixture.failing = "rollback";
        fixture.held.abortIfHeld(first, "it is aborted");
        assertThat(fixture.sent).endsWith("abort", "close");

        ConversationFixture another = new ConversationFixture(1);
        BranchKey second = another.begin(ConversationFixture.call("1")).key();
        another.failing = "auto-commit";
        another.held.abortIfHeld(second, "it is aborted");

        assertThat(another.sent).endsWith("rollback", "abort", "close");
    }

    /** The call that began the transaction has rolled everything back, so no other work is lost. */
    @Test
    void waitingCallStartsANewTransactionAfterARollback() throws Exception {
        HeldWork first = fixture.begin(ConversationFixture.call("1"));
        BranchScope later = ConversationFixture.call("2");
        FutureTask<HeldWork> second = beginElsewhere(later);
        await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

        first.rollBack();

        assertThat(second.get().savepoint()).isNull();
        second.get().commit();
        later.branches().seal();
        assertThat(later.branches().rollbackCause()).isEmpty();
    }

    @Test
    void refusedWorkAbortsTheGlobalTransaction() throws SQLException {
        fixture.begin(ConversationFixture.call("1"));
        BranchScope late = ConversationFixture.initiator(ConversationFixture.ID, Duration.ofMillis(100));
        assertThatThrownBy(beginElsewhere(late)::get).isInstanceOf(ExecutionException.class);

        late.branches().seal();

        assertThat(late.branches().rollbackCause()).isPresent();
    }

    @Test
    void interruptedWaiterIsRefusedAndStaysInterrupted() throws SQLException {
        fixture.begin(ConversationFixture.call("1"));
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2"))).hasMessageContaining("was interrupted");

        assertThat(Thread.interrupted()).isTrue();
    }
}
