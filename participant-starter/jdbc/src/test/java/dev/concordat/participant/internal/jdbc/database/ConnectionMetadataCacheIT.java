package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests identifying the database behind a connection, against a real server. */
@Tag("slow")
class ConnectionMetadataCacheIT {

    private final Dialects dialects = new Dialects();
    private final Database database = PostgresServer.shared().createDatabase();

    @Test
    void connectionsShareAnIdentityOnlyWithinOneDatabase() throws Exception {
        try (Connection one = database.connect();
                Connection two = database.connect();
                Connection other = PostgresServer.shared().createDatabase().connect()) {
            DatabaseIdentity identity = dialects.metadata(one).database();

            assertThat(dialects.metadata(two).database()).isEqualTo(identity);
            assertThat(dialects.metadata(other).database().server()).isEqualTo(identity.server());
            assertThat(dialects.metadata(other).database()).isNotEqualTo(identity);
            assertThat(dialects.metadata(other).database().tag()).isNotEqualTo(identity.tag());
            assertThat(identity.tag()).matches("d[0-9a-z]{5}");
        }
    }

    @Test
    void connectionIsQueriedOnce() throws Exception {
        try (Connection connection = database.connect()) {
            ConnectionMetadata first = dialects.metadata(connection);
            execute(connection, "set lock_timeout = '7s'");

            assertThat(dialects.metadata(connection)).isSameAs(first);
            assertThat(first.role()).isEqualTo(database.user());
            assertThat(first.superuser()).isFalse();
            assertThat(first.lockTimeout()).isEqualTo("0");
        }
    }

    @Test
    void queryTakesNoSnapshotForTheNewTransaction() throws Exception {
        try (Connection connection = database.connect();
                Connection other = database.connect()) {
            execute(other, "create table seen (id int)");
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);

            dialects.metadata(connection);
            execute(other, "insert into seen values (1)");

            assertThat(connection.getAutoCommit()).isFalse();
            assertThat(count(connection, "seen")).isOne();
        }
    }

    @Test
    void openTransactionIsLeftOpen() throws Exception {
        try (Connection connection = database.connect()) {
            execute(connection, "create table kept (id int)");
            connection.setAutoCommit(false);
            execute(connection, "insert into kept values (1)");

            dialects.metadata(connection);
            connection.rollback();

            assertThat(count(connection, "kept")).isZero();
        }
    }

    @Test
    void serverThatHidesItsIdentifierIsKnownByItsStartTime() throws Exception {
        try (LocalPostgres strict = LocalPostgres.start()) {
            Database first = strict.createDatabase();
            Database second = strict.createDatabase();
            revoke(strict, first);
            try (Connection one = first.connect();
                    Connection two = first.connect();
                    Connection other = second.connect()) {
                DatabaseIdentity identity = dialects.metadata(one).database();
                two.setAutoCommit(false);
                execute(two, "create table open_here (id int)");

                assertThat(identity.server()).startsWith("started ");
                assertThat(dialects.metadata(two).database()).isEqualTo(identity);
                assertThat(dialects.metadata(other).database()).isNotEqualTo(identity);
                assertThat(count(two, "open_here")).isZero();
            }
        }
    }

    private static void revoke(LocalPostgres server, Database database) throws SQLException {
        Database admin =
                new Database(database.name(), database.url(), server.admin().user(), "");
        try (Connection connection = admin.connect()) {
            execute(connection, "revoke execute on function pg_control_system() from public");
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int count(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select count(*) from " + table)) {
            row.next();
            return row.getInt(1);
        }
    }
}
