package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** Tests a session that the server keeps read-only until it is returned to the pool. */
class PostgresReadOnlySessionTest {

    private static final String ON = "set default_transaction_read_only = on";
    private static final String OFF = "set default_transaction_read_only = off";

    private final ScriptedDatabase server = new ScriptedDatabase("app");
    private final Connection connection = server.getConnection();
    private final PostgresReadOnlySession session =
            new PostgresReadOnlySession(connection, new PostgresDriver(connection, new PostgresRules()));

    PostgresReadOnlySessionTest() throws SQLException {}

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void switchingOnAndOffCostsOneRoundTripEach() throws SQLException {
        session.on();
        session.on();
        assertThat(session.isOn()).isTrue();
        session.off();
        session.off();

        assertThat(server.sent()).containsExactly(ON, OFF);
        assertThat(session.isOn()).isFalse();
    }

    @Test
    void applicationsOwnSettingIsKept() throws SQLException {
        execute(ON);

        session.on();
        session.off();

        assertThat(server.sent()).containsExactly(ON);
    }

    @Test
    void detectsThatTheModeWasSwitchedOff() throws SQLException {
        assertThat(session.wasSwitchedOff()).isFalse();
        session.on();
        assertThat(session.wasSwitchedOff()).isFalse();

        execute(OFF);

        assertThat(session.wasSwitchedOff()).isTrue();
    }

    @Test
    void modeIsSetOnceIfTheDriverDoesNotReportIt() throws SQLException {
        Connection other = mock();
        Statement statement = mock();
        when(other.createStatement()).thenReturn(statement);
        PostgresReadOnlySession unseen =
                new PostgresReadOnlySession(other, new PostgresDriver(other, new PostgresRules()));

        unseen.on();
        unseen.on();

        verify(statement).execute(ON);
    }

    @Test
    void connectionStuckInReadOnlyModeIsAborted() throws SQLException {
        Connection broken = mock();
        Statement statement = mock();
        when(broken.createStatement()).thenReturn(statement);
        PostgresReadOnlySession left =
                new PostgresReadOnlySession(broken, new PostgresDriver(broken, new PostgresRules()));
        left.offOrAbort();
        verify(broken, never()).createStatement();
        left.on();
        doThrow(new SQLException("gone", "08006")).when(statement).execute(anyString());

        assertThatThrownBy(left::offOrAbort).hasMessage("gone");

        verify(broken).abort(any());
    }

    @Test
    void singleLocalTransactionCanBeSetReadOnly() throws SQLException {
        session.onForThisTransaction();

        assertThat(server.sent()).containsExactly("set transaction read only");
        assertThat(session.isOn()).isFalse();
    }
}
