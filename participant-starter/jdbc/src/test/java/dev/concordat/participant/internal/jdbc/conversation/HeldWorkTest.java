package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests units of work in one held transaction. Either a unit is undone without the others, or all are undone. */
@Timeout(60)
class HeldWorkTest {

    private final ConversationFixture fixture = new ConversationFixture(1);
    private final BranchScope initiator = ConversationFixture.initiator();

    HeldWorkTest() throws SQLException {}

    @AfterEach
    void close() {
        fixture.held.close();
    }

    private void keep(BranchScope scope) throws SQLException {
        fixture.begin(scope).commit();
        scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
    }

    private boolean isOpen() {
        return fixture.held.holds(ConversationFixture.ID);
    }

    @Test
    void rollbackReturnsToTheStartOfTheWork() throws SQLException {
        keep(ConversationFixture.call("1"));
        HeldWork second = fixture.begin(ConversationFixture.call("2"));

        second.rollBack();

        assertThat(fixture.sent).endsWith("savepoint concordat_1", "rollback to savepoint concordat_1");
        assertThat(isOpen()).isTrue();
        assertThat(second.scope().branches().rollbackCause()).isEmpty();
    }

    @Test
    void rollbackOfTheFirstWorkLetsTheNextCallStartAgain() throws SQLException {
        fixture.begin(initiator).rollBack();

        assertThat(isOpen()).isFalse();
        assertThat(fixture.sent).endsWith("rollback", "auto-commit", "close");
        initiator.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        keep(ConversationFixture.call("1"));
        assertThat(isOpen()).isTrue();
    }

    @Test
    void rollbackAroundANestedCallForcesAnAbort() throws SQLException {
        HeldWork outer = fixture.begin(initiator);
        keep(ConversationFixture.call("1"));

        outer.rollBack();

        assertThat(initiator.branches().rollbackCause()).isPresent();
        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2"))).hasMessageContaining("was rolled back");
    }

    @Test
    void rollbackToASavepointBeforeACallForcesAnAbort() throws SQLException {
        HeldWork outer = fixture.begin(initiator);
        execute(outer, "rollback to savepoint mine");
        assertThat(initiator.branches().rollbackCause()).isEmpty();
        keep(ConversationFixture.call("1"));

        execute(outer, "rollback to savepoint mine");

        assertThat(initiator.branches().rollbackCause()).isPresent();
    }

    @Test
    void workWithAFailedStatementIsUndoneAndItsCommitFails() throws SQLException {
        keep(ConversationFixture.call("1"));
        HeldWork second = fixture.begin(ConversationFixture.call("2"));
        fixture.state = DriverView.State.FAILED;

        SQLException failed = catchThrowableOfType(SQLException.class, second::commit);

        assertThat(failed.getSQLState()).isEqualTo("25P02");
        assertThat(fixture.sent).endsWith("rollback to savepoint concordat_1");
        assertThat(isOpen()).isTrue();
    }

    @Test
    void workEndedBySqlIsRefused() throws SQLException {
        HeldWork work = fixture.begin(initiator);
        fixture.state = DriverView.State.IDLE;

        assertThatThrownBy(work::commit)
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("ended by SQL");

        assertThat(initiator.branches().rollbackCause()).isPresent();
        assertThat(isOpen()).isFalse();
    }

    @Test
    void failedCallUndoesItsWorkAndCallbacks() throws SQLException {
        keep(ConversationFixture.call("1"));
        BranchScope failing = ConversationFixture.call("2");
        fixture.begin(failing).commit();
        fixture.begin(failing).commit();

        failing.enlistments().endAll(HeldEnlistment.Outcome.UNDONE);

        assertThat(fixture.sent).endsWith("savepoint concordat_2", "rollback to savepoint concordat_1");
        assertThat(fixture.fired).containsExactly("2 false", "2.1 false");
        assertThat(isOpen()).isTrue();
    }

    @Test
    void abortRollsBackTheWholeHeldTransaction() throws SQLException {
        fixture.begin(initiator).commit();

        initiator.enlistments().endAll(HeldEnlistment.Outcome.ABORTED);

        assertThat(fixture.sent).contains("rollback");
        assertThat(isOpen()).isFalse();
    }

    @Test
    void callThatEndsBeforeItsWorkEndsTheHeldTransaction() throws SQLException {
        BranchScope call = ConversationFixture.call("1");
        HeldWork work = fixture.begin(call);

        call.enlistments().endAll(HeldEnlistment.Outcome.KEPT);

        assertThat(isOpen()).isFalse();
        assertThatThrownBy(work::commit).hasMessageContaining("its local transaction was still open");
    }

    @Test
    void connectionClosedDuringWorkEndsTheHeldTransaction() throws SQLException {
        fixture.begin(initiator).onConnectionLost();

        assertThat(isOpen()).isFalse();
        assertThat(fixture.sent).contains("rollback");
    }

    @Test
    void modifiedSessionIsNotReturnedToThePool() throws SQLException {
        HeldWork work = fixture.begin(initiator);
        work.inspectSql("set search_path = tenant");
        work.commit();

        initiator.enlistments().prepareAll();

        assertThat(fixture.sent).endsWith("vote", "abort", "close");
    }

    @Test
    void statementsEndWithTheirWork() throws SQLException {
        HeldWork work = fixture.begin(initiator);
        Statement statement = mock();
        work.trackStatement(statement);

        work.commit();

        verify(statement).close();
    }

    @Test
    void interleavedWorkOnOneThreadIsRefusedWithoutDeadlock() throws SQLException {
        HeldWork outer = fixture.begin(initiator);
        fixture.begin(initiator);

        assertThatThrownBy(() -> outer.beforeStatement(mock()))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("interleaved");
    }

    @Test
    void oneThreadAtATimeUsesTheConnection() throws Exception {
        HeldWork work = fixture.begin(initiator);
        CountDownLatch cancelled = new CountDownLatch(1);
        CountDownLatch running = new CountDownLatch(1);
        doAnswer(call -> {
                    cancelled.countDown();
                    return null;
                })
                .when(fixture.driver)
                .cancelQuery();
        CompletableFuture<Void> statement = CompletableFuture.runAsync(() -> {
            try {
                work.beforeStatement(mock());
                running.countDown();
                cancelled.await();
                fixture.sent.add("cancelled");
                work.afterStatement();
            } catch (SQLException | InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        running.await();

        fixture.held.abortIfHeld(work.key(), "it is aborted");

        statement.get();
        assertThat(fixture.sent).endsWith("cancelled", "rollback", "auto-commit", "close");
    }

    @Test
    void transactionIsNotifiedOfEachStatement() throws SQLException {
        HeldWork work = fixture.begin(initiator);
        Statement statement = mock();

        work.beforeStatement(statement);
        verify(work.transaction().openBranch()).beforeStatement(statement);
        work.afterStatement();

        verify(work.transaction().openBranch()).afterStatement();
    }

    private static void execute(HeldWork work, String sql) throws SQLException {
        work.inspectSql(sql);
        work.beforeStatement(mock());
        work.afterStatement();
    }
}
