package dev.concordat.participant.internal.jdbc.conversation;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.ID;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Tests the application's connection when its local transaction is held open for later ones. */
class EnlistingConversationTest {

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final ScriptedDatabase server = fixture.server;
    private final Connection connection = fixture.connection();

    EnlistingConversationTest() throws SQLException {}

    @AfterEach
    void end() {
        fixture.close();
    }

    private static void update(Connection on) throws SQLException {
        ScriptedJdbcFixture.update(on, INSERT);
    }

    /** Opens another application connection, with its local transaction. */
    private Connection another() throws SQLException {
        Connection another = fixture.dataSource.getConnection();
        another.setAutoCommit(false);
        return another;
    }

    @Test
    void commitEndsNothingOnTheServer() throws SQLException {
        update(connection);

        connection.commit();

        assertThat(fixture.held.holds(ID)).isTrue();
        assertThat(server.sent()).endsWith(INSERT);
    }

    @Test
    void nextLocalTransactionContinuesAfterASavepoint() throws SQLException {
        update(connection);
        connection.commit();

        update(connection);

        assertThat(server.sent()).endsWith("savepoint concordat_1", INSERT);
    }

    @Test
    void rejectsEndingAHeldTransactionBySql() throws SQLException {
        update(connection);

        assertThatThrownBy(() -> ScriptedJdbcFixture.update(connection, "commit"))
                .isInstanceOf(BranchRefusedException.class);

        assertThat(server.sent()).doesNotContain("commit");
    }

    @Test
    void schemaCannotBeChanged() throws SQLException {
        update(connection);

        assertThatThrownBy(() -> connection.setSchema("tenant"))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("Use SET LOCAL search_path");
    }

    @Test
    void connectionWithAnotherSchemaGetsItsOwnBranch() throws SQLException {
        update(connection);
        connection.commit();
        int first = server.session();
        Connection tenant = another();
        tenant.setSchema("tenant");
        server.withSchema("tenant");

        update(tenant);

        assertThat(server.session()).isNotEqualTo(first);
        assertThat(fixture.held.awaitingVote()).hasSize(2);
    }

    @Test
    void driverConnectionIsNotExposed() throws SQLException {
        update(connection);

        assertThatThrownBy(() -> connection.unwrap(BaseConnection.class))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("cannot be part of a conversation");
    }

    @Test
    void unusedConnectionIsNotCheckedForWrites() throws SQLException {
        update(connection);
        connection.commit();

        update(another());

        assertThat(fixture.hasSent("pg_current_xact_id_if_assigned")).isFalse();
    }

    @Test
    void applicationSavepointsAreSetAndReleasedOnOneConnection() throws SQLException {
        update(connection);
        Savepoint savepoint = connection.setSavepoint();
        update(connection);
        connection.rollback(savepoint);
        connection.releaseSavepoint(savepoint);
        connection.commit();

        assertThat(server.sent()).containsSequence(INSERT, INSERT, "rollback to a savepoint");
        assertThat(fixture.held.holds(ID)).isTrue();
    }

    /** A call has done work since the savepoint, and its caller relies on that work. */
    @Test
    void rollbackPastAnotherCallsWorkForcesAnAbort() throws SQLException {
        update(connection);
        Savepoint savepoint = connection.setSavepoint("mine");
        Connection inner = another();
        update(inner);
        inner.commit();
        assertThat(fixture.registry.rollbackCause()).isEmpty();

        connection.rollback(savepoint);

        assertThat(fixture.registry.rollbackCause()).isPresent();
    }

    @Test
    void abortingAConnectionEndsItsActiveWork() throws SQLException {
        update(connection);

        connection.abort(Runnable::run);

        assertThat(fixture.held.holds(ID)).isFalse();
        assertThat(server.sent()).endsWith("rollback");
    }

    @Test
    void readOnlyFlagCarriesOverToTheNextConnection() throws SQLException {
        update(connection);
        connection.commit();

        connection.setReadOnly(true);
        update(connection);

        assertThat(server.sent()).endsWith("savepoint concordat_1; set transaction read only", INSERT);
    }

    @Test
    void disownedBranchIsNoLongerHeld() throws SQLException {
        update(connection);
        connection.commit();

        fixture.databases
                .resource()
                .rollBackIfHeld(fixture.held.awaitingVote().get(0).branch());

        assertThat(fixture.held.holds(ID)).isFalse();
    }

    /** Another caller may need it. */
    @Test
    void connectionIsAcquiredLazily() throws SQLException {
        update(connection);
        int before = server.opened();

        connection.commit();
        connection.setAutoCommit(true);

        assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(server.opened()).isEqualTo(before);
    }

    @Test
    void statementCreatedInAutoCommitModeRunsInTheHeldSession() throws SQLException {
        update(connection);
        connection.commit();
        int held = server.session();
        Connection other = fixture.dataSource.getConnection();
        PreparedStatement kept = other.prepareStatement(INSERT);
        other.setAutoCommit(false);

        kept.executeUpdate();

        assertThat(server.sent()).endsWith("savepoint concordat_1", INSERT);
        assertThat(server.session()).isEqualTo(held);
    }

    /** A saga's work outside a local transaction stays on the application's own connection. */
    @Nested
    class InASaga {

        InASaga() {
            fixture.use(TestRules.SAGA_CONVERSATION);
        }

        @Test
        void rejectsAStatementCreatedOnAnotherConnection() throws SQLException {
            update(connection);
            connection.commit();
            Connection other = fixture.dataSource.getConnection();
            PreparedStatement kept = other.prepareStatement(INSERT);
            other.setAutoCommit(false);

            assertThatThrownBy(kept::executeUpdate)
                    .hasMessageContaining("Create the statement again in each local transaction");
        }

        @Test
        void connectionWithUnrepeatableSessionStateCannotJoin() throws SQLException {
            update(connection);
            connection.commit();
            Connection other = another();
            other.setAutoCommit(true);
            try (Statement statement = other.createStatement()) {
                statement.execute("set session characteristics as transaction deferrable");
            }
            other.setAutoCommit(false);

            assertThatThrownBy(() -> update(other)).hasMessageContaining("SET by SQL");
        }

        @Test
        void earlierWriteOnTheUnwrappedConnectionForcesAnAbort() throws SQLException {
            Connection other = withUnseenWork();
            server.returnValue("pg_current_xact_id_if_assigned", "77");

            assertThatThrownBy(() -> update(other)).hasMessageContaining("cannot be part of a conversation");

            assertThat(server.sent()).endsWith("rollback");
            assertThat(fixture.registry.rollbackCause()).isPresent();
        }

        @Test
        void earlierReadOnTheUnwrappedConnectionIsDiscarded() throws SQLException {
            Connection other = withUnseenWork();

            update(other);

            assertThat(server.sent()).contains("rollback").endsWith("savepoint concordat_1", INSERT);
            assertThat(fixture.registry.rollbackCause()).isEmpty();
        }

        /** Its own connection was returned to the pool. */
        @Test
        void refusedConnectionContinuesOnANewSession() throws SQLException {
            Connection other = withUnseenWork();
            int own = server.session();
            server.returnValue("pg_current_xact_id_if_assigned", "77");
            assertThatThrownBy(() -> update(other)).isInstanceOf(BranchRefusedException.class);
            fixture.outside();

            update(other);

            assertThat(server.session()).isNotEqualTo(own);
        }

        @Test
        void failedWriteCheckCountsAsAWrite() throws SQLException {
            Connection other = withUnseenWork();
            server.failOn("pg_current_xact_id_if_assigned", "25P02");

            assertThatThrownBy(() -> update(other)).isInstanceOf(BranchRefusedException.class);

            assertThat(fixture.registry.rollbackCause()).isPresent();
        }

        private Connection withUnseenWork() throws SQLException {
            update(connection);
            connection.commit();
            Connection other = fixture.dataSource.getConnection();
            BaseConnection driver = other.unwrap(BaseConnection.class);
            other.setAutoCommit(false);
            update(driver);
            server.sent().clear();
            return other;
        }
    }
}
