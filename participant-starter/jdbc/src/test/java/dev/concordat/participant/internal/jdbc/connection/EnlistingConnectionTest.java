package dev.concordat.participant.internal.jdbc.connection;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Tests the SQL that a connection sends for a local transaction with early prepare, and the SQL that it rejects. */
class EnlistingConnectionTest {

    private static final String PREPARE = "prepare transaction";

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture().use(TestRules.EARLY_PREPARE);
    private final ScriptedDatabase server = fixture.server;
    private final Connection connection = fixture.connection();

    EnlistingConnectionTest() throws SQLException {}

    @AfterEach
    void unbind() {
        fixture.close();
    }

    private void update(String sql) throws SQLException {
        ScriptedJdbcFixture.update(connection, sql);
    }

    private boolean hasPrepared() {
        return fixture.hasSent(PREPARE);
    }

    @Test
    void writingBranchIsPreparedInsteadOfCommitted() throws SQLException {
        update(INSERT);
        assertThat(hasPrepared()).isFalse();

        connection.commit();

        assertThat(hasPrepared()).isTrue();
        assertThat(server.sent()).doesNotContain("commit");
        assertThat(fixture.registry.rollbackCause()).isEmpty();
    }

    @Test
    void readOnlyBranchIsCommittedImmediately() throws SQLException {
        update("select 1");

        connection.commit();

        assertThat(server.sent().get(server.sent().size() - 1)).endsWith("; commit");
        assertThat(hasPrepared()).isFalse();
    }

    @Test
    void writeReportedOnlyByTheServerIsPrepared() throws SQLException {
        server.failOn("no reader, but transaction", "22P02");
        update("select writes()");

        connection.commit();

        assertThat(hasPrepared()).isTrue();
    }

    @Test
    void aBatchThatWroteIsPrepared() throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(INSERT)) {
            statement.addBatch();
            statement.executeBatch();
        }

        connection.commit();

        assertThat(hasPrepared()).isTrue();
    }

    @Test
    void rolledBackOrClosedBranchIsNotPrepared() throws SQLException {
        update(INSERT);
        connection.rollback();
        assertThat(server.sent()).endsWith("rollback");

        update(INSERT);
        connection.close();

        assertThat(server.sent()).endsWith("rollback");
        assertThat(hasPrepared()).isFalse();
    }

    @Test
    void outsideOfAGlobalTransactionNothingIsAdded() throws SQLException {
        fixture.outside();

        update(INSERT);
        connection.commit();

        assertThat(server.sent()).containsExactly(INSERT, "commit");
    }

    @Test
    void sessionIsReadOnlyOutsideALocalTransaction() throws SQLException {
        connection.setAutoCommit(true);
        server.failOn("insert into note", "25006");

        assertThatThrownBy(() -> update(INSERT))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("@Transactional");

        assertThat(server.sent()).containsSubsequence("set default_transaction_read_only = on", INSERT);
        connection.close();
        assertThat(server.sent()).endsWith("set default_transaction_read_only = off");
    }

    @Test
    void rejectsSwitchingReadOnlyModeOff() throws SQLException {
        connection.setAutoCommit(true);

        assertThatThrownBy(() -> update("set default_transaction_read_only = off"))
                .isInstanceOf(BranchRefusedException.class);

        assertThat(server.sent()).isEmpty();
    }

    @Test
    void rejectsEndingTheTransactionBySql() throws SQLException {
        update(INSERT);

        assertThatThrownBy(() -> update("commit")).isInstanceOf(BranchRefusedException.class);

        assertThat(server.sent()).doesNotContain("commit");
    }

    @Test
    void transactionEndedAnywayForcesAnAbort() throws SQLException {
        server.endTransactionOn("call ends()");
        update(INSERT);

        assertThatThrownBy(() -> update("call ends()"))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("may be committed");

        assertThat(fixture.registry.rollbackCause()).isPresent();
    }

    @Test
    void unpreparableWorkIsRolledBackAndExplained() throws SQLException {
        server.failOn(PREPARE, "42710");
        update(INSERT);

        assertThatThrownBy(connection::commit)
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("another execution of this call");

        assertThat(server.sent()).endsWith("rollback");
    }

    @Test
    void noBranchBeginsAfterTheTimeout() {
        fixture.timeLeft(Duration.ZERO);

        assertThatThrownBy(() -> update(INSERT)).hasMessageContaining("it has timed out");

        assertThat(server.sent()).isEmpty();
    }

    @Test
    void statementOfAnotherTransactionIsNotEnlisted() throws SQLException {
        update(INSERT);
        fixture.outside();

        assertThatThrownBy(() -> update(INSERT)).hasMessageContaining("from outside this transaction");
    }

    @Test
    void unwrappedConnectionIsCheckedForWritesAtTheEnd() throws SQLException {
        server.returnValue("pg_current_xact_id_if_assigned", "77");
        try (Statement unseen = connection.unwrap(BaseConnection.class).createStatement()) {
            unseen.executeUpdate(INSERT);
        }

        connection.commit();

        assertThat(hasPrepared()).isTrue();
    }

    @Test
    void getConnectionReturnsTheEnlistingConnection() throws SQLException {
        assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
        assertThat(connection.getMetaData().getUserName()).isEqualTo("app");
        try (Statement statement = connection.createStatement()) {
            assertThat(statement.getConnection()).isSameAs(connection);
            assertThat(List.of(connection.createStatement(), statement).indexOf(statement))
                    .isOne();
        }
    }

    @Test
    void savepointsAreLeftToTheApplication() throws SQLException {
        update(INSERT);
        Savepoint savepoint = connection.setSavepoint("mine");

        connection.rollback(savepoint);
        connection.commit();

        assertThat(server.sent()).contains("rollback to a savepoint");
        assertThat(hasPrepared()).isTrue();
    }

    @Test
    void rejectsWorkAfterTheUnwrappedConnectionEndedTheBranch() throws SQLException {
        update(INSERT);
        connection.unwrap(BaseConnection.class).commit();
        server.sent().clear();

        assertThatThrownBy(() -> update(INSERT)).hasMessageContaining("was ended by SQL");

        assertThat(server.sent()).isEmpty();
    }

    @Test
    void enlistingDataSourceIsRecognizedAndNotWrappedTwice() throws SQLException {
        try (Connection enlisting = fixture.dataSource.getConnection();
                Connection plain = server.getConnection()) {
            assertThat(EnlistingDataSource.enlists(enlisting)).isTrue();
            assertThat(EnlistingDataSource.enlists(plain)).isFalse();
        }
        EnlistingDataSource twice = new EnlistingDataSource(fixture.dataSource, mock());

        assertThat(twice.getConnection().unwrap(EnlistingConnection.class).delegate())
                .isNotInstanceOf(EnlistingConnection.class);
    }

    @Test
    void rollbackWithoutARetryForcesAnAbort() throws SQLException {
        update(INSERT);

        connection.rollback();

        fixture.registry.seal();
        assertThat(fixture.registry.rollbackCause())
                .get()
                .extracting(AbortCause::reason)
                .isEqualTo("rolled-back");
    }
}
