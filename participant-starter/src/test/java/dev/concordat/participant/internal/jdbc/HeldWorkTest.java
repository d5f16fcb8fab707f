package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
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

    private final HeldBench bench = new HeldBench(1);
    private final BranchScope initiator = HeldBench.initiator();

    HeldWorkTest() throws SQLException {}

    @AfterEach
    void close() {
        bench.held.close();
    }

    private void keep(BranchScope scope) throws SQLException {
        bench.begin(scope).commit();
        scope.endStays(HeldEnlistment.End.KEPT);
    }

    private boolean isOpen() {
        return bench.held.holds(HeldBench.ID);
    }

    @Test
    void rollbackReturnsToTheStartOfTheWork() throws SQLException {
        keep(HeldBench.call("1"));
        HeldWork second = bench.begin(HeldBench.call("2"));

        second.rollBack();

        assertThat(bench.sent).endsWith("savepoint concordat_1", "rollback to savepoint concordat_1");
        assertThat(isOpen()).isTrue();
        assertThat(second.scope().branches().rollbackOnly()).isEmpty();
    }

    @Test
    void rollbackOfTheFirstWorkLetsTheNextCallStartAgain() throws SQLException {
        bench.begin(initiator).rollBack();

        assertThat(isOpen()).isFalse();
        assertThat(bench.sent).endsWith("rollback", "auto-commit", "close");
        initiator.endStays(HeldEnlistment.End.KEPT);
        keep(HeldBench.call("1"));
        assertThat(isOpen()).isTrue();
    }

    @Test
    void rollbackAroundANestedCallForcesAnAbort() throws SQLException {
        HeldWork outer = bench.begin(initiator);
        keep(HeldBench.call("1"));

        outer.rollBack();

        assertThat(initiator.branches().rollbackOnly()).isPresent();
        assertThatThrownBy(() -> bench.begin(HeldBench.call("2"))).hasMessageContaining("was rolled back");
    }

    @Test
    void rollbackToASavepointBeforeACallForcesAnAbort() throws SQLException {
        HeldWork outer = bench.begin(initiator);
        outer.uses("rollback to savepoint mine");
        assertThat(initiator.branches().rollbackOnly()).isEmpty();
        keep(HeldBench.call("1"));

        outer.uses("rollback to savepoint mine");

        assertThat(initiator.branches().rollbackOnly()).isPresent();
    }

    @Test
    void workWithAFailedStatementIsUndoneAndItsCommitFails() throws SQLException {
        keep(HeldBench.call("1"));
        HeldWork second = bench.begin(HeldBench.call("2"));
        bench.state = DriverView.State.FAILED;

        SQLException failed = catchThrowableOfType(SQLException.class, second::commit);

        assertThat(failed.getSQLState()).isEqualTo("25P02");
        assertThat(bench.sent).endsWith("rollback to savepoint concordat_1");
        assertThat(isOpen()).isTrue();
    }

    @Test
    void workEndedBySqlIsRefused() throws SQLException {
        HeldWork work = bench.begin(initiator);
        bench.state = DriverView.State.IDLE;

        assertThatThrownBy(work::commit)
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("ended by SQL");

        assertThat(initiator.branches().rollbackOnly()).isPresent();
        assertThat(isOpen()).isFalse();
    }

    @Test
    void failedCallUndoesItsWorkAndCallbacks() throws SQLException {
        keep(HeldBench.call("1"));
        BranchScope failing = HeldBench.call("2");
        bench.begin(failing).commit();
        bench.begin(failing).commit();

        failing.endStays(HeldEnlistment.End.UNDONE);

        assertThat(bench.sent).endsWith("savepoint concordat_2", "rollback to savepoint concordat_1");
        assertThat(bench.fired).containsExactly("2 false", "2.1 false");
        assertThat(isOpen()).isTrue();
    }

    @Test
    void abortRollsBackTheWholeHeldTransaction() throws SQLException {
        bench.begin(initiator).commit();

        initiator.endStays(HeldEnlistment.End.ABORTED);

        assertThat(bench.sent).contains("rollback");
        assertThat(isOpen()).isFalse();
    }

    @Test
    void callThatEndsBeforeItsWorkEndsTheHeldTransaction() throws SQLException {
        BranchScope call = HeldBench.call("1");
        HeldWork work = bench.begin(call);

        call.endStays(HeldEnlistment.End.KEPT);

        assertThat(isOpen()).isFalse();
        assertThatThrownBy(work::commit).hasMessageContaining("its local transaction was still open");
    }

    @Test
    void connectionClosedDuringWorkEndsTheHeldTransaction() throws SQLException {
        bench.begin(initiator).isLost();

        assertThat(isOpen()).isFalse();
        assertThat(bench.sent).contains("rollback");
    }

    @Test
    void modifiedSessionIsNotReturnedToThePool() throws SQLException {
        HeldWork work = bench.begin(initiator);
        work.uses("set search_path = tenant");
        work.commit();

        initiator.voteStays();

        assertThat(bench.sent).endsWith("vote", "abort", "close");
    }

    @Test
    void statementsEndWithTheirWork() throws SQLException {
        HeldWork work = bench.begin(initiator);
        Statement statement = mock();
        work.made(statement);

        work.commit();

        verify(statement).close();
    }

    @Test
    void interleavedWorkOnOneThreadIsRefusedWithoutDeadlock() throws SQLException {
        HeldWork outer = bench.begin(initiator);
        bench.begin(initiator);

        assertThatThrownBy(() -> outer.runs(mock()))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("interleaved");
    }

    @Test
    void oneThreadAtATimeUsesTheConnection() throws Exception {
        HeldWork work = bench.begin(initiator);
        CountDownLatch cancelled = new CountDownLatch(1);
        CountDownLatch running = new CountDownLatch(1);
        doAnswer(call -> {
                    cancelled.countDown();
                    return null;
                })
                .when(bench.driver)
                .cancelQuery();
        CompletableFuture<Void> statement = CompletableFuture.runAsync(() -> {
            try {
                work.runs(mock());
                running.countDown();
                cancelled.await();
                bench.sent.add("cancelled");
                work.rests();
            } catch (SQLException | InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        running.await();

        bench.held.decided(work.key(), "it is aborted");

        statement.get();
        assertThat(bench.sent).endsWith("cancelled", "rollback", "auto-commit", "close");
    }

    @Test
    void transactionIsNotifiedOfEachStatement() throws SQLException {
        HeldWork work = bench.begin(initiator);
        Statement statement = mock();

        work.runs(statement);
        verify(work.transaction().work()).runs(statement);
        work.rests();

        verify(work.transaction().work()).rests();
    }
}
