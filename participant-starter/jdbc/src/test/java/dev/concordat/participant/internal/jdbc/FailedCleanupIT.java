package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;

import dev.concordat.participant.internal.jdbc.connection.NonClosingConnection;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a live connection with early prepare is discarded if the starter cannot restore its state. */
@Tag("slow")
class FailedCleanupIT {

    private final Database database = PostgresServer.shared().createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();
    private final Connection physical = database.connect();
    private final Connection pooled = mock(Connection.class, delegatesTo(new NonClosingConnection(physical)));
    private final Connection connection = fixture.connect(pooled);
    private final BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);

    FailedCleanupIT() throws SQLException {}

    @AfterEach
    void close() throws SQLException {
        binding.close();
        physical.close();
    }

    @Test
    void branchThatCannotBeRolledBackIsNotCommittedByTheCallersCleanup() throws SQLException {
        connection.setAutoCommit(false);
        JdbcFixture.execute(connection, "insert into note values ('a')");
        doThrow(new SQLException("canceled", "57014")).when(pooled).rollback();

        assertThatThrownBy(connection::rollback).hasMessage("canceled");

        assertThatThrownBy(() -> connection.setAutoCommit(true)).hasMessageContaining("closed");
        assertThat(fixture.notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sessionThatStaysReadOnlyIsDiscarded(boolean atClose) throws SQLException {
        // The first two queries each get a read-only transaction, and the third makes the session read-only.
        for (int query = 0; query < 3; query++) {
            JdbcFixture.execute(connection, "select 1");
        }
        doThrow(new SQLException("canceled", "57014")).when(pooled).createStatement();

        assertThatThrownBy(atClose ? connection::close : () -> connection.setAutoCommit(false))
                .hasMessage("canceled");

        assertThat(physical.isClosed()).isTrue();
    }
}
