package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how failed work in a held transaction affects the global transaction and the connection. */
class HeldEndsTest {

    private final HeldBench bench = new HeldBench(1);
    private final BranchScope initiator = HeldBench.initiator();

    HeldEndsTest() throws SQLException {}

    @AfterEach
    void close() {
        bench.held.close();
    }

    private void keep(BranchScope call) throws SQLException {
        bench.begin(call).commit();
        call.endStays(HeldEnlistment.End.KEPT);
    }

    private void somebodyHasBegunIt() throws SQLException {
        keep(HeldBench.call("1"));
    }

    private boolean isOpen() {
        return bench.held.holds(HeldBench.ID);
    }

    /** Returns the reason why the global transaction cannot commit at completion. */
    private static String reason(BranchScope scope) {
        scope.branches().seal();
        return scope.branches().rollbackOnly().map(AbortCause::reason).orElse("none");
    }

    /** Ends the transaction on another thread, which would abort the connection if it were still in use. */
    private void connectionIsFree(HeldWork work) throws Exception {
        CompletableFuture.runAsync(() -> bench.held.decided(work.key(), "it is aborted"))
                .get();
        assertThat(bench.sent).endsWith("rollback", "auto-commit", "close");
    }

    @Test
    void afterASavepointTheConnectionIsFree() throws Exception {
        HeldWork work = bench.begin(initiator);

        work.onLine(() -> {});

        connectionIsFree(work);
    }

    @Test
    void afterARollbackTheConnectionIsFree() throws Exception {
        somebodyHasBegunIt();
        HeldWork work = bench.begin(initiator);

        work.rollBack();

        connectionIsFree(work);
    }

    @Test
    void afterACallWasUndoneTheConnectionIsFree() throws Exception {
        somebodyHasBegunIt();
        BranchScope call = HeldBench.call("2");
        HeldWork work = bench.begin(call);
        work.commit();

        call.endStays(HeldEnlistment.End.UNDONE);

        connectionIsFree(work);
    }

    @Test
    void failureToDetachTheConnectionHoldsNothing() {
        bench.failing = "give away";

        assertThatThrownBy(() -> bench.begin(initiator)).isInstanceOf(SQLException.class);

        assertThat(isOpen()).isFalse();
        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void failureToBeginLaterWorkEndsTheHeldTransaction() throws SQLException {
        somebodyHasBegunIt();
        bench.failing = "savepoint";

        assertThatThrownBy(() -> bench.begin(initiator)).isInstanceOf(SQLException.class);

        assertThat(isOpen()).isFalse();
        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void workThatCannotBeKeptIsRefused() throws SQLException {
        somebodyHasBegunIt();
        HeldWork work = bench.begin(initiator);
        bench.state = DriverView.State.FAILED;

        assertThatThrownBy(work::commit).isInstanceOf(SQLException.class);

        assertThat(initiator.branches().rollbackOnly()).isEmpty();
        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void workThatCannotBeKeptUndoesItsNestedCalls() throws SQLException {
        somebodyHasBegunIt();
        HeldWork outer = bench.begin(initiator);
        keep(HeldBench.call("2"));
        bench.state = DriverView.State.FAILED;

        assertThatThrownBy(outer::commit).isInstanceOf(SQLException.class);

        assertThat(reason(initiator)).isEqualTo("undone-inner-work");
    }

    @Test
    void rolledBackWorkForcesAnAbortAndReportsOverlaps() throws SQLException {
        HeldWork work = bench.begin(initiator);
        Statement statement = mock();
        work.made(statement);
        when(work.transaction().overlap()).thenReturn(Optional.of("it met rows of its own transaction"));

        work.rollBack();

        verify(statement).close();
        assertThat(initiator.hint()).contains("it met rows of its own transaction");
        assertThat(reason(initiator)).isEqualTo("rolled-back");
    }

    @Test
    void workLostWithItsConnectionForcesAnAbort() throws SQLException {
        bench.begin(initiator).isLost();

        assertThat(reason(initiator)).isEqualTo("rolled-back");
    }

    @Test
    void outerInterleavedWorkIsNotRolledBackBeforeTheInner() throws SQLException {
        HeldWork outer = bench.begin(initiator);
        bench.begin(initiator);

        assertThatThrownBy(outer::rollBack).hasMessageContaining("interleaved");
    }

    @Test
    void transactionEndedBySqlIsGoneAndForcesAnAbort() throws SQLException {
        HeldWork work = bench.begin(initiator);
        assertThat(work.isGone()).isFalse();
        bench.state = DriverView.State.IDLE;
        assertThat(work.isGone()).isTrue();

        assertThat(work.endedElsewhere()).hasMessageContaining("ended by SQL");

        assertThat(isOpen()).isFalse();
        assertThat(reason(initiator)).isEqualTo("ended-elsewhere");
    }

    @Test
    void transactionThatEndedEarlierReportsTheReason() throws SQLException {
        HeldWork work = bench.begin(initiator);
        bench.held.decided(work.key(), "it is aborted");
        bench.state = DriverView.State.IDLE;
        assertThat(work.isGone()).isFalse();

        assertThat(work.endedElsewhere()).hasMessageContaining("it is aborted");

        assertThat(reason(initiator)).isEqualTo("vote-refused");
    }

    @Test
    void statementEndIsIgnoredWithoutTheConnection() throws SQLException {
        HeldWork work = bench.begin(initiator);

        work.rests();

        verify(work.transaction().work(), never()).rests();
    }
}
