package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** Tests that querying a connection's metadata does not interfere with its use. */
class ConnectionMetadataCacheTest {

    private static final String ALLOWED = "has_function_privilege";

    private final ScriptedDatabase server = new ScriptedDatabase("app").withIdentity(1, "app", false);
    private final Dialects dialects = new Dialects();
    private final Connection connection = server.getConnection();

    @Test
    void connectionIsQueriedOnceAndOutsideAnyTransaction() throws SQLException {
        connection.setAutoCommit(false);

        assertThat(dialects.metadata(connection).name()).isEqualTo("db1");
        dialects.metadata(connection);

        assertThat(server.sent()).hasSize(1);
        assertThat(connection.getAutoCommit()).isFalse();
        connection.commit();
        assertThat(server.sent()).as("no transaction was begun").hasSize(1);
    }

    @Test
    void usesTheStartTimeIfTheIdentifierIsUnavailable() throws SQLException {
        server.failOn("pg_control_system", "42501");

        dialects.metadata(connection);

        assertThat(server.sent()).hasSize(2).last().asString().contains("pg_postmaster_start_time");
    }

    @Test
    void otherFailuresArePropagated() {
        server.failOn("pg_control_system", "08006");

        assertThatThrownBy(() -> dialects.metadata(connection)).isInstanceOf(SQLException.class);
    }

    /** A failing query would fail the transaction. */
    @Test
    void runsNoUnpermittedQueryInsideATransaction() throws SQLException {
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("select 1");
        }
        server.returnValue(ALLOWED, false);

        dialects.metadata(connection);

        assertThat(server.sent()).last().asString().contains("pg_postmaster_start_time");
        assertThat(server.sent()).noneMatch(sql -> sql.contains("from pg_catalog.pg_control_system())"));
    }

    @Test
    void queriesTheIdentifierInsideATransactionIfPermitted() throws SQLException {
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("select 1");
        }
        server.returnValue(ALLOWED, true);

        dialects.metadata(connection);

        assertThat(server.sent()).last().asString().contains("from pg_catalog.pg_control_system())");
    }

    @Test
    void failsIfTheServerReturnsNoIdentity() {
        assertThatThrownBy(() -> dialects.metadata(new ScriptedDatabase("app").getConnection()))
                .hasMessageContaining("did not return the identity of the database");
    }
}
