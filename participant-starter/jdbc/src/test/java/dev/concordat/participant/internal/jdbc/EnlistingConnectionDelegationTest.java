package dev.concordat.participant.internal.jdbc;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.update;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** Tests that the application's calls on a connection reach the right delegate. */
class EnlistingConnectionDelegationTest {

    private static final String PREPARE = "prepare transaction";

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final ScriptedDatabase server = fixture.server;
    private final Connection connection = fixture.connection();

    EnlistingConnectionDelegationTest() throws SQLException {}

    @AfterEach
    void end() {
        fixture.close();
    }

    @Test
    void savepointsSchemaAndCatalogAreDelegated() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        server.calls().clear();
        connection.setSchema("tenant");
        connection.setCatalog("catalog");
        connection.setSavepoint();
        Savepoint own = connection.setSavepoint("mine");
        connection.releaseSavepoint(own);
        connection.close();

        assertThat(server.calls())
                .containsExactly(
                        "setSchema tenant",
                        "setCatalog catalog",
                        "setSavepoint",
                        "setSavepoint mine",
                        "releaseSavepoint",
                        "close");
    }

    @Test
    void abortIsDelegated() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        update(connection, INSERT);

        connection.abort(Runnable::run);

        assertThat(server.calls()).endsWith("abort", "close");
    }

    @Test
    void autoCommitEndsTheLocalTransactionAsACommitDoes() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        update(connection, INSERT);
        connection.setAutoCommit(false);
        assertThat(fixture.hasSent(PREPARE)).isFalse();

        connection.setAutoCommit(true);

        assertThat(fixture.hasSent(PREPARE)).isTrue();
    }

    @Test
    void workOnSpringsTargetConnectionIsTracked() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        server.returnValue("pg_current_xact_id_if_assigned", "77");
        update(((ConnectionProxy) connection).getTargetConnection(), INSERT);

        connection.commit();

        assertThat(fixture.hasSent(PREPARE)).isTrue();
    }

    @Test
    void workOnAPreviouslyUnwrappedConnectionIsABranch() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        connection.setAutoCommit(true);
        BaseConnection driver = connection.unwrap(BaseConnection.class);
        connection.setAutoCommit(false);
        server.returnValue("pg_current_xact_id_if_assigned", "77");
        update(driver, INSERT);

        connection.commit();

        assertThat(fixture.hasSent(PREPARE)).isTrue();
    }

    @Test
    void localTransactionMayWriteAfterReadOnlyAutoCommitWork() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        connection.setAutoCommit(true);
        update(connection, "explain select 1");

        connection.setAutoCommit(false);

        assertThat(server.sent()).endsWith("explain select 1", "set default_transaction_read_only = off");
    }

    @Test
    void heldTransactionUsesOneSessionAndLaterWorkAnother() throws SQLException {
        try (ScriptedJdbcFixture holding = new ScriptedJdbcFixture()) {
            Connection first = holding.connection();
            update(first, INSERT);
            int held = holding.server.session();
            first.commit();
            Connection second = holding.connection();
            holding.server.calls().clear();

            update(second, INSERT);

            assertThat(holding.server.session()).isEqualTo(held);
            assertThat(holding.server.calls()).as("its own goes back").contains("close");
            second.rollback();
            holding.outside();
            update(first, INSERT);
            assertThat(holding.server.session()).isNotEqualTo(held);
            update(second, INSERT);
            assertThat(holding.server.session()).isNotEqualTo(held);
        }
    }

    @Test
    void readOnlyFlagOutlastsAHeldTransaction() throws SQLException {
        try (ScriptedJdbcFixture holding = new ScriptedJdbcFixture()) {
            Connection first = holding.connection();
            update(first, INSERT);
            first.commit();
            first.setReadOnly(true);
            update(first, "select 1");
            first.commit();

            try (Statement statement = first.createStatement()) {
                statement.execute(INSERT);
            }

            assertThat(holding.server.sent()).endsWith("savepoint concordat_1; set transaction read only", INSERT);
        }
    }
}
