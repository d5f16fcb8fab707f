package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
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
    private final PostgresReadOnlySession session = new PostgresReadOnlySession(
            connection, new PostgresDriver(connection, new PostgresRules(), new HeldSettings()));

    PostgresReadOnlySessionTest() throws SQLException {}

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void switchingOnAndOffCostsOneRoundTripEach() throws SQLException {
        session.enable();
        session.enable();
        assertThat(session.isEnabled()).isTrue();
        session.disable();
        session.disable();

        assertThat(server.sent()).containsExactly(ON, OFF);
        assertThat(session.isEnabled()).isFalse();
    }

    @Test
    void applicationsOwnSettingIsKept() throws SQLException {
        execute(ON);

        session.enable();
        session.disable();

        assertThat(server.sent()).containsExactly(ON);
    }

    @Test
    void detectsThatTheModeWasSwitchedOff() throws SQLException {
        assertThat(session.wasDisabledExternally()).isFalse();
        session.enable();
        assertThat(session.wasDisabledExternally()).isFalse();

        execute(OFF);

        assertThat(session.wasDisabledExternally()).isTrue();
    }

    @Test
    void modeIsSetOnceIfTheDriverDoesNotReportIt() throws SQLException {
        Connection other = mock();
        Statement statement = mock();
        when(other.createStatement()).thenReturn(statement);
        PostgresReadOnlySession unseen =
                new PostgresReadOnlySession(other, new PostgresDriver(other, new PostgresRules(), new HeldSettings()));

        unseen.enable();
        unseen.enable();

        verify(statement).execute(ON);
    }

    @Test
    void singleLocalTransactionCanBeSetReadOnly() throws SQLException {
        session.enableForTransaction();

        assertThat(server.sent()).containsExactly("set transaction read only");
        assertThat(session.isEnabled()).isFalse();
    }
}
