package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.ConnectionCallback;

/** Tests conversations that depend on their session's schema, isolation level or last result, with each driver. */
@ParameterizedClass
@EnumSource(MySqlDriver.class)
@Tag("mysql")
@Timeout(120)
@Tag("slow")
class XaSessionProfileIT {

    private static final Database DATABASE = MySqlServer.shared().createDatabase();
    private static final String OWN = DATABASE.name();
    private static final String TENANT = OWN + "tenant";
    private static final String SERIALIZABLE = "set session transaction isolation level serializable";

    private final MySqlDriver driver;
    private final XaFixture fixture;
    private BranchKey key = newKey("1");

    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    XaSessionProfileIT(MySqlDriver driver) {
        this.driver = driver;
        this.fixture = new XaFixture(driver.of(DATABASE));
    }

    /** The first conversation of a pool fills its caches. */
    @BeforeEach
    void createTenantAndConverseOnce() throws SQLException {
        MySqlServer.shared().execute("create database if not exists " + TENANT);
        MySqlServer.shared().execute("grant all on " + TENANT + ".* to " + DATABASE.user());
        fixture.plain.execute("create table if not exists " + TENANT + ".note like note");
        fixture.plain.execute("delete from " + TENANT + ".note");
        call("1", connection -> write(connection, "first conversation"));
        fixture.send(Order.ABORT, key);
        key = newKey("1");
    }

    @AfterEach
    void close() {
        fixture.clear();
        fixture.close();
    }

    private void call(String branch, Work work) throws SQLException {
        BranchScope scope = new BranchScope(
                key.transaction(),
                BranchRegistry.ofCall(new BranchId(branch), XaFixture.OWNER.participant()),
                Duration.ofMinutes(1),
                System::nanoTime,
                TestRules.CONVERSATION,
                OwningCluster.STANDARD);
        HeldEnlistment.Outcome outcome = HeldEnlistment.Outcome.UNDONE;
        try (BranchScope.Binding binding = scope.bind()) {
            inLocalTransaction(work);
            outcome = HeldEnlistment.Outcome.KEPT;
        } finally {
            scope.enlistments().endAll(outcome);
        }
    }

    private void inLocalTransaction(Work work) throws SQLException {
        try (Connection connection = fixture.dataSource.getConnection()) {
            connection.setAutoCommit(false);
            work.run(connection);
            connection.commit();
        }
    }

    private static void write(Connection connection, String text) throws SQLException {
        JdbcFixture.execute(connection, "insert into note (text) values ('" + text + "')");
    }

    private static Work writeIn(String schema, String text) {
        return connection -> {
            connection.setCatalog(schema);
            write(connection, text);
        };
    }

    private void commit(int branches) {
        List<BranchKey> held = fixture.inDoubt();
        assertThat(held).hasSize(branches).allMatch(branch -> fixture.send(Order.PREPARE, branch) == Vote.PREPARED);
        assertThat(held).allMatch(branch -> fixture.send(Order.COMMIT, branch) == CommitResult.DONE);
    }

    private List<String> tenantNotes() {
        return fixture.plain.query("select text from " + TENANT + ".note order by text", (row, n) -> row.getString(1));
    }

    @Test
    void statementSeesTheCountsOfThePreviousOne() throws SQLException {
        call("1", connection -> {
            write(connection, "a");
            JdbcFixture.execute(connection, "set @n = row_count()");
            JdbcFixture.execute(connection, "select sql_calc_found_rows * from (select 1 union select 2) t limit 1");
            JdbcFixture.execute(connection, "set @found = found_rows()");
            JdbcFixture.execute(connection, "insert into note (text) values (concat(@n, ' ', @found))");
        });

        commit(1);

        assertThat(fixture.notes()).containsExactly("1 2", "a");
    }

    @Test
    void eachSchemaHasOneBranch() throws SQLException {
        call("1", connection -> write(connection, "a"));
        call("2", writeIn(TENANT, "b"));
        call("3", writeIn(OWN, "c"));
        call("4", connection -> write(connection, "d"));

        commit(2);

        assertThat(fixture.notes()).containsExactly("a", "c", "d");
        assertThat(tenantNotes()).containsExactly("b");
    }

    @Test
    void sessionThatAnEarlierBorrowerLeftInAnotherSchemaIsNotTakenForThePoolsSchema() throws SQLException {
        try (Connection earlier = fixture.pool.getConnection()) {
            assertThat(fixture.pool.getHikariPoolMXBean().getTotalConnections()).isOne();
            JdbcFixture.execute(earlier, "use " + TENANT);
        }

        call("1", connection -> write(connection, "a"));
        call("2", writeIn(OWN, "b"));

        commit(2);
        assertThat(tenantNotes()).containsExactly("a");
        assertThat(fixture.notes()).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void schemaThatTheFirstCallMovesToDoesNotReachTheNext(boolean bySql) throws SQLException {
        call("1", connection -> {
            write(connection, "a");
            if (bySql) {
                JdbcFixture.execute(connection, "use " + TENANT);
            } else {
                connection.setCatalog(TENANT);
            }
        });

        assertThatThrownBy(() -> call("2", connection -> write(connection, "b")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("sent to the schema " + OWN + ", but");
    }

    /** Connector/J alone runs a statement in the database of its creation, and MariaDB's driver in the current one. */
    @Test
    void statementThatWasPreparedBeforeSetCatalogNeverWritesWhereTheDriverWouldNot() throws SQLException {
        call("1", connection -> {
            connection.setAutoCommit(true);
            try (PreparedStatement earlier =
                    connection.prepareStatement("insert into note (text) values ('earlier')")) {
                connection.setCatalog(OWN);
                earlier.executeUpdate();
                connection.setCatalog(TENANT);
                write(connection, "later");
                if (driver == MySqlDriver.MYSQL) {
                    assertThatThrownBy(earlier::executeUpdate).hasMessageContaining("again after setCatalog");
                } else {
                    assertThat(earlier.executeUpdate()).isOne();
                }
            }
            connection.setAutoCommit(false);
        });
    }

    @Test
    void useBeforeTheLocalTransactionChoosesTheBranch() throws SQLException {
        call("1", connection -> write(connection, "a"));
        ConnectionCallback<Boolean> work = connection -> {
            JdbcFixture.execute(connection, "use " + TENANT);
            connection.setAutoCommit(false);
            write(connection, "b");
            connection.commit();
            return true;
        };
        BranchKey second = key.withBranch(new BranchId("2"));

        Callee.hold(second, () -> fixture.jdbc.execute(work));

        commit(2);
        assertThat(tenantNotes()).containsExactly("b");
    }

    /** The transaction keeps the level with which it began, whatever the session's variable is by then. */
    @ParameterizedTest
    @ValueSource(strings = {"do 0", SERIALIZABLE, "call serialize()", "JDBC"})
    void strongerIsolationThanThatOfTheTransactionIsRefused(String change) throws SQLException {
        fixture.plain.execute("create procedure if not exists serialize() " + SERIALIZABLE);
        call("1", connection -> {
            write(connection, "a");
            if (change.equals("JDBC")) {
                connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            } else {
                JdbcFixture.execute(connection, change);
            }
        });

        assertThatThrownBy(() -> call("2", connection -> {
                    connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                    write(connection, "b");
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContainingAll("level SERIALIZABLE", "with REPEATABLE_READ");
    }

    @Test
    void anotherSchemaIsWrittenWhileTheFirstStreamsItsRows() throws SQLException {
        call("1", connection -> {
            write(connection, "a");
            write(connection, "b");
            try (Statement statement = connection.createStatement()) {
                statement.setFetchSize(driver == MySqlDriver.MARIADB ? 1 : Integer.MIN_VALUE);
                try (ResultSet rows = statement.executeQuery("select text from note")) {
                    while (rows.next()) {
                        inLocalTransaction(writeIn(TENANT, rows.getString(1)));
                    }
                }
            }
        });

        commit(2);

        assertThat(tenantNotes()).containsExactly("a", "b");
    }

    @Test
    void callAfterAFirstCallThatWasUndoneBeginsAnew() throws SQLException {
        assertThatThrownBy(() -> call("1", connection -> {
                    write(connection, "undone");
                    write(connection, "undone");
                }))
                .hasMessageContaining("Duplicate");

        call("2", writeIn(TENANT, "a"));
        call("3", connection -> write(connection, "b"));

        commit(2);
        assertThat(tenantNotes()).containsExactly("a");
        assertThat(fixture.notes()).containsExactly("b");
    }
}
