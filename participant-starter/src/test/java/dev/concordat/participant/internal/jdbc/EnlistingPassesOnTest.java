package dev.concordat.participant.internal.jdbc;

import static dev.concordat.participant.internal.jdbc.ScriptedBench.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedBench.update;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.PrepareMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** Tests that the application's calls on a connection reach the right delegate. */
class EnlistingPassesOnTest {

    private static final String PREPARE = "prepare transaction";

    private final ScriptedBench bench = new ScriptedBench(PrepareMode.ON_RETURN);
    private final ScriptedDatabase server = bench.server;
    private final Connection connection = bench.connection();

    EnlistingPassesOnTest() throws SQLException {}

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void savepointsSchemaAndCatalogAreDelegated() throws SQLException {
        server.told().clear();
        connection.setSchema("tenant");
        connection.setCatalog("catalog");
        connection.setSavepoint();
        Savepoint mine = connection.setSavepoint("mine");
        connection.releaseSavepoint(mine);
        connection.close();

        assertThat(server.told())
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
        update(connection, INSERT);

        connection.abort(Runnable::run);

        assertThat(server.told()).endsWith("abort");
    }

    @Test
    void autoCommitEndsTheLocalTransactionAsACommitDoes() throws SQLException {
        update(connection, INSERT);
        connection.setAutoCommit(false);
        assertThat(bench.hasSent(PREPARE)).isFalse();

        connection.setAutoCommit(true);

        assertThat(bench.hasSent(PREPARE)).isTrue();
    }

    @Test
    void workOnSpringsTargetConnectionIsTracked() throws SQLException {
        server.says("pg_current_xact_id_if_assigned", "77");
        update(((ConnectionProxy) connection).getTargetConnection(), INSERT);

        connection.commit();

        assertThat(bench.hasSent(PREPARE)).isTrue();
    }

    @Test
    void workOnAPreviouslyUnwrappedConnectionIsABranch() throws SQLException {
        connection.setAutoCommit(true);
        BaseConnection driver = connection.unwrap(BaseConnection.class);
        connection.setAutoCommit(false);
        server.says("pg_current_xact_id_if_assigned", "77");
        update(driver, INSERT);

        connection.commit();

        assertThat(bench.hasSent(PREPARE)).isTrue();
    }

    @Test
    void localTransactionMayWriteAfterReadOnlyAutoCommitWork() throws SQLException {
        connection.setAutoCommit(true);
        update(connection, "select 1");

        connection.setAutoCommit(false);

        assertThat(server.sent()).endsWith("select 1", "set default_transaction_read_only = off");
    }

    @Test
    void heldTransactionUsesOneSessionAndLaterWorkAnother() throws SQLException {
        try (ScriptedBench holding = new ScriptedBench(PrepareMode.ON_REQUEST)) {
            Connection first = holding.connection();
            update(first, INSERT);
            int held = holding.server.session();
            first.commit();
            Connection second = holding.connection();
            holding.server.told().clear();

            update(second, INSERT);

            assertThat(holding.server.session()).isEqualTo(held);
            assertThat(holding.server.told()).as("its own goes back").contains("close");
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
        try (ScriptedBench holding = new ScriptedBench(PrepareMode.ON_REQUEST)) {
            Connection first = holding.connection();
            update(first, INSERT);
            first.commit();
            first.setReadOnly(true);
            update(first, "select 1");
            first.commit();

            try (Statement statement = first.createStatement()) {
                statement.execute("select 2");
            }

            assertThat(holding.server.sent()).endsWith("savepoint concordat_2; set transaction read only", "select 2");
        }
    }
}
