package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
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
        assertThat(branch.cancel(LATE, branch.stamp())).as("none is known").isFalse();
        branch.beforeStatement(statement);

        assertThat(branch.cancel(LATE, branch.stamp())).isTrue();

        verify(statement).cancel();
    }
}
