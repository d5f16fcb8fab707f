package dev.concordat.participant.internal.jdbc.lockwait;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.BranchId;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the state of a branch's statement that is known without a query to the server. */
class StatementWaitTest {

    private static final StatementWait.CancelReason LATE =
            new StatementWait.CancelReason.TimedOut(Duration.ofSeconds(1), "a lock", null);

    private final StatementWait branch = on(7);
    private final Statement statement = mock();
    private final LockViews server = mock();

    private static StatementWait on(int backend) {
        return new StatementWait(
                new BranchKey(ScriptedJdbcFixture.ID, new BranchId("1")), backend, Duration.ofSeconds(1));
    }

    @Test
    void statementIsSlowAfterTheThreshold() {
        assertThat(branch.isSlow(Duration.ZERO)).as("nothing runs").isFalse();

        branch.beforeStatement(statement);

        assertThat(branch.isSlow(Duration.ZERO)).isTrue();
        assertThat(branch.isSlow(Duration.ofMinutes(1))).isFalse();
        branch.afterStatement();
        assertThat(branch.isSlow(Duration.ZERO)).isFalse();
    }

    @Test
    void statementCannotBeCheckedWithoutItsBackendPid() {
        StatementWait unknown = on(0);

        unknown.beforeStatement(statement);

        assertThat(unknown.isSlow(Duration.ZERO)).isFalse();
    }

    @Test
    void knownStatementIsCancelledThroughTheDriver() throws SQLException {

        branch.beforeStatement(statement);

        branch.cancel(LATE, branch.stamp(), server);

        verify(statement).cancel();
        verifyNoInteractions(server);
    }

    @Test
    void victimIsMarkedEvenIfItsCanceledStatementSucceeds() throws SQLException {
        BranchScope scope = BranchScope.readOnly(Duration.ofMinutes(1), System::nanoTime);
        StatementWait victim = new StatementWait(scope.key(new BranchId("1")), 7, Duration.ZERO);
        victim.beforeStatement(statement);
        victim.cancel(new StatementWait.CancelReason.Deadlock("A waits for B"), victim.stamp(), server);

        BranchScope.Binding binding = scope.bind();
        try (binding) {
            victim.afterStatement();
        }

        assertThat(scope.branches().globalAbortCause()).hasValueSatisfying(cause -> {
            assertThat(cause.reason()).isEqualTo("deadlock");
            assertThat(cause.detail()).isEqualTo("A waits for B");
        });
    }

    @Test
    void finishedStatementIsNotMistakenForTheNextOne() throws SQLException {
        branch.beforeStatement(statement);
        long stamp = branch.stamp();
        await().until(() -> System.nanoTime() != stamp);
        branch.afterStatement();

        branch.cancel(LATE, stamp, server);

        verifyNoInteractions(statement, server);
        assertThat(branch.cancelReason()).isNull();
    }

    @Test
    void sessionIsNotReusedWhileItsCancellationIsInFlight() throws Exception {
        Thread owner = new Thread(branch::afterStatement);
        doAnswer(call -> {
                    owner.start();
                    await().until(() -> owner.getState() == Thread.State.WAITING || !owner.isAlive());
                    return assertThat(owner.isAlive()).isTrue();
                })
                .when(statement)
                .cancel();
        branch.beforeStatement(statement);

        branch.cancel(LATE, branch.stamp(), server);

        owner.join();
        assertThat(branch.isSlow(Duration.ZERO)).isFalse();
    }
}
