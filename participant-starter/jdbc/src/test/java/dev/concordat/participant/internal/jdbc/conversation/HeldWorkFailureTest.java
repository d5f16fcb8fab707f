package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how failed work in a held transaction affects the global transaction and the connection. */
class HeldWorkFailureTest {

    private final ConversationFixture fixture = new ConversationFixture(1);
    private final BranchScope initiator = ConversationFixture.initiator();

    HeldWorkFailureTest() throws SQLException {}

    @AfterEach
    void close() {
        fixture.held.close();
    }

    private void keep(BranchScope call) throws SQLException {
        fixture.begin(call).commit();
        call.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
    }

    private void givenOpenTransaction() throws SQLException {
        keep(ConversationFixture.call("1"));
    }

    private boolean isOpen() {
        return fixture.held.holds(ConversationFixture.ID);
    }

    /** Returns the reason why the global transaction cannot commit at completion. */
    private static String reason(BranchScope scope) {
        scope.branches().seal();
        return scope.branches().rollbackCause().map(AbortCause::reason).orElse("none");
    }

    /** Ends the transaction on another thread, which would abort the connection if it were still in use. */
    private void assertConnectionFree(HeldWork work) throws Exception {
        CompletableFuture.runAsync(() -> fixture.held.abortIfHeld(work.key(), "it is aborted"))
                .get();
        assertThat(fixture.sent).endsWith("rollback", "auto-commit", "close");
    }

    @Test
    void afterASavepointTheConnectionIsFree() throws Exception {
        HeldWork work = fixture.begin(initiator);

        work.runExclusively(() -> {});

        assertConnectionFree(work);
    }

    @Test
    void afterARollbackTheConnectionIsFree() throws Exception {
        givenOpenTransaction();
        HeldWork work = fixture.begin(initiator);

        work.rollBack();

        assertConnectionFree(work);
    }

    @Test
    void afterACallWasUndoneTheConnectionIsFree() throws Exception {
        givenOpenTransaction();
        BranchScope call = ConversationFixture.call("2");
        HeldWork work = fixture.begin(call);
        work.commit();

        call.enlistments().endAll(HeldEnlistment.Outcome.UNDONE);

        assertConnectionFree(work);
    }

    @Test
    void failureToDetachTheConnectionHoldsNothing() {
        fixture.failing = "give away";

        assertThatThrownBy(() -> fixture.begin(initiator)).isInstanceOf(SQLException.class);

        assertThat(isOpen()).isFalse();
        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void failureToBeginLaterWorkEndsTheHeldTransaction() throws SQLException {
        givenOpenTransaction();
        fixture.failing = "savepoint";

        assertThatThrownBy(() -> fixture.begin(initiator)).isInstanceOf(SQLException.class);

        assertThat(isOpen()).isFalse();
        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void workThatCannotBeKeptIsRefused() throws SQLException {
        givenOpenTransaction();
        HeldWork work = fixture.begin(initiator);
        fixture.state = DriverView.State.FAILED;

        assertThatThrownBy(work::commit).isInstanceOf(SQLException.class);

        assertThat(initiator.branches().rollbackCause()).isEmpty();
        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void workThatCannotBeKeptUndoesItsNestedCalls() throws SQLException {
        givenOpenTransaction();
        HeldWork outer = fixture.begin(initiator);
        keep(ConversationFixture.call("2"));
        fixture.state = DriverView.State.FAILED;

        assertThatThrownBy(outer::commit).isInstanceOf(SQLException.class);

        assertThat(reason(initiator)).isEqualTo("undone-inner-work");
    }

    @Test
    void rolledBackWorkForcesAnAbortAndReportsOverlaps() throws SQLException {
        HeldWork work = fixture.begin(initiator);
        Statement statement = mock();
        work.trackStatement(statement);
        when(work.transaction().describeSelfConflict()).thenReturn(Optional.of("it met rows of its own transaction"));

        work.rollBack();

        verify(statement).close();
        assertThat(initiator.failureHint()).contains("it met rows of its own transaction");
        assertThat(reason(initiator)).isEqualTo("rolled-back");
    }

    @Test
    void workLostWithItsConnectionForcesAnAbort() throws SQLException {
        fixture.begin(initiator).onConnectionLost();

        assertThat(reason(initiator)).isEqualTo("rolled-back");
    }

    @Test
    void outerInterleavedWorkIsNotRolledBackBeforeTheInner() throws SQLException {
        HeldWork outer = fixture.begin(initiator);
        fixture.begin(initiator);

        assertThatThrownBy(outer::rollBack).hasMessageContaining("interleaved");
    }

    @Test
    void transactionEndedBySqlIsGoneAndForcesAnAbort() throws SQLException {
        HeldWork work = fixture.begin(initiator);
        assertThat(work.hasEnded()).isFalse();
        fixture.state = DriverView.State.IDLE;
        assertThat(work.hasEnded()).isTrue();

        assertThat(work.onEndedExternally()).hasMessageContaining("ended by SQL");

        assertThat(isOpen()).isFalse();
        assertThat(reason(initiator)).isEqualTo("ended-elsewhere");
    }

    @Test
    void statementThatAnAbortHasCancelledIsNotReportedAsItsCause() throws SQLException {
        fixture.singleStatement = true;
        HeldWork work = fixture.begin(initiator);
        fixture.held.abortIfHeld(work.key(), "it is aborted");
        fixture.state = DriverView.State.FAILED;

        assertThatThrownBy(work::endStatement).hasMessageContaining("it is aborted");

        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void transactionThatEndedEarlierReportsTheReason() throws SQLException {
        HeldWork work = fixture.begin(initiator);
        fixture.held.abortIfHeld(work.key(), "it is aborted");
        fixture.state = DriverView.State.IDLE;
        assertThat(work.hasEnded()).isFalse();

        assertThat(work.onEndedExternally()).hasMessageContaining("it is aborted");
        assertThatThrownBy(work::commit).hasMessageContaining("it is aborted");

        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void statementEndIsIgnoredWithoutTheConnection() throws SQLException {
        HeldWork work = fixture.begin(initiator);

        work.afterStatement();

        verify(work.transaction().openBranch(), never()).afterStatement();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackNoticesANestedCallThatSucceedsWhileItWaits(boolean toSavepoint) throws Exception {
        givenOpenTransaction();
        HeldWork outer = fixture.begin(initiator);
        BranchScope call = ConversationFixture.call("2");
        HeldWork inner = fixture.begin(call);
        FutureTask<Boolean> rollback = new FutureTask<>(() -> {
            if (toSavepoint) {
                outer.inspectSql("rollback to savepoint mine");
                outer.beforeStatement(mock());
                outer.afterStatement();
            } else {
                outer.rollBack();
            }
            return true;
        });
        Thread thread = new Thread(rollback);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

        inner.commit();
        call.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        rollback.get();

        assertThat(reason(initiator)).isEqualTo("undone-inner-work");
    }

    @Test
    void firstWorkThatWasRolledBackDoesNotVote() throws SQLException {
        fixture.begin(initiator).rollBack();

        assertThat(initiator.enlistments().prepareAll()).isEmpty();
    }
}
