package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.connection.NonClosingConnection;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.io.ByteArrayInputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transaction that begins with the query for a session's profile, before it is certain to be held. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("postgresql")
@Tag("slow")
class HeldStartIT {

    private final Database database = PostgresServer.shared().createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();

    /** A DataSource remembers that one of its transactions had to begin again. */
    @BeforeEach
    void useNewDataSource() {
        fixture.withLockTimeout(Duration.ofSeconds(10));
    }

    @AfterEach
    void clear() {
        fixture.resource().rollback(fixture.key("1"));
        fixture.execute("delete from note");
    }

    /** Runs a local transaction as the first work of a new conversation. */
    private void hold(Connection physical, JdbcFixture.Work work) throws SQLException {
        BranchScope scope = fixture.newScope(TestRules.CONVERSATION);
        try (BranchScope.Binding binding = scope.bind();
                Connection connection = fixture.connect(new NonClosingConnection(physical))) {
            JdbcFixture.local(connection, work);
        }
        scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getString(1);
        }
    }

    private List<String> openSessions() {
        return fixture.query("select application_name from pg_stat_activity"
                + " where datname = current_database() and state like 'idle in transaction%'");
    }

    @Test
    void snapshotBeginsWithTheApplicationsFirstStatement() throws SQLException {
        try (Connection physical = database.connect()) {
            physical.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            hold(physical, connection -> {
                connection.createStatement().close();
                assertThat(openSessions()).singleElement().asString().startsWith("held ");
                fixture.execute("insert into note values ('before')");
                assertThat(query(connection, "select count(*) from note")).isEqualTo("1");
                fixture.execute("insert into note values ('after')");
                assertThat(query(connection, "select count(*) from note")).isEqualTo("1");
            });
        }
    }

    @Test
    void firstStatementMayChooseTheIsolationLevel() throws SQLException {
        try (Connection physical = database.connect()) {
            hold(physical, connection -> {
                JdbcFixture.execute(connection, "set transaction isolation level serializable");
                assertThat(query(connection, "show transaction_isolation")).isEqualTo("serializable");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"set local work_mem = '5MB'", "/* first */ lock table note in share mode", "show work_mem"})
    void isolationLevelMayFollowStatementsThatTakeNoSnapshot(String first) throws SQLException {
        try (Connection physical = database.connect()) {
            hold(physical, connection -> {
                try (PreparedStatement insert = connection.prepareStatement("insert into note values ('a')")) {
                    JdbcFixture.execute(connection, first);
                    JdbcFixture.execute(connection, "set transaction isolation level serializable");
                    insert.execute();
                }
                assertThat(query(connection, "show transaction_isolation")).isEqualTo("serializable");
                assertThat(query(connection, "show idle_in_transaction_session_timeout"))
                        .isNotEqualTo("0");
            });
            assertThat(openSessions()).singleElement().asString().startsWith("held ");
            assertThat(fixture.notes()).isEmpty();
        }
    }

    @Test
    void connectionThatIsLostBeforeTheTransactionBeginsAgainRefusesTheBranch() throws SQLException {
        try (Connection physical = database.connect()) {
            String session = query(physical, "select pg_backend_pid()");

            assertThatThrownBy(() -> hold(physical, connection -> {
                        try (Statement statement = connection.createStatement()) {
                            assertThat(openSessions()).hasSize(1);
                            fixture.query("select pg_terminate_backend(" + session + ", 10000)");
                            assertThatThrownBy(() -> statement.execute("set transaction isolation level serializable"))
                                    .isInstanceOf(SQLException.class);
                            assertThatThrownBy(() -> statement.execute("select 1"))
                                    .hasMessageContaining("it could not be started");
                        }
                        JdbcFixture.execute(connection, "insert into note values ('a')");
                    }))
                    .isInstanceOf(SQLException.class);

            assertThat(fixture.resource().vote(fixture.key("1")).vote()).isEqualTo(Vote.REFUSED);
            assertThat(fixture.notes()).isEmpty();
        }
    }

    @Test
    void savepointBeforeTheFirstStatementSurvives() throws SQLException {
        try (Connection physical = database.connect()) {
            hold(physical, connection -> {
                Savepoint start = connection.setSavepoint();
                JdbcFixture.execute(connection, "set local work_mem = '5MB'");
                connection.rollback(start);
                assertThat(query(connection, "show work_mem")).isNotEqualTo("5MB");
            });
        }
    }

    @Test
    void largeObjectThatIsBoundBeforeTheFirstStatementSurvives() throws SQLException {
        try (Connection physical = database.connect()) {
            hold(physical, connection -> {
                try (PreparedStatement insert =
                        connection.prepareStatement("insert into note values (length(lo_get(?)))")) {
                    insert.setBlob(1, new ByteArrayInputStream(new byte[3]));
                    JdbcFixture.execute(connection, "set local work_mem = '5MB'");
                    insert.execute();
                }
                assertThat(query(connection, "select text from note")).isEqualTo("3");
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"autosave, always", "autosave, conservative", "preferQueryMode, simple"})
    void workIsHeldWithTheDriverOption(String option, String value) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", database.user());
        properties.setProperty("password", database.password());
        properties.setProperty(option, value);
        try (Connection physical = DriverManager.getConnection(database.url(), properties)) {
            physical.setAutoCommit(false);
            hold(physical, connection -> JdbcFixture.execute(connection, "insert into note values ('a')"));

            assertThat(openSessions()).singleElement().asString().startsWith("held ");
            assertThat(fixture.resource().vote(fixture.key("1")).vote()).isEqualTo(Vote.PREPARED);
            assertThat(fixture.notes()).isEmpty();
            fixture.resource().commit(fixture.key("1"));
            assertThat(fixture.notes()).containsExactly("a");
            assertThat(query(physical, "show application_name")).doesNotStartWith("held ");
        }
    }

    /** Older drivers release the savepoint of a unit of work together with their own. */
    @Test
    void laterUnitsOfWorkKeepTheirSavepointsWhenTheDriverCleansUpItsOwn() throws SQLException {
        String url = database.url() + (database.url().contains("?") ? "&" : "?");
        BranchScope scope = fixture.newScope(TestRules.CONVERSATION);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url + "autosave=always&cleanupSavepoints=true");
            pool.setUsername(database.user());
            pool.setPassword(database.password());
            pool.setMaximumPoolSize(2);
            DataSource dataSource = fixture.enlist(pool);
            for (String text : List.of("a", "b", "c")) {
                try (BranchScope.Binding binding = scope.bind();
                        Connection connection = dataSource.getConnection()) {
                    JdbcFixture.local(
                            connection, work -> JdbcFixture.execute(work, "insert into note values ('" + text + "')"));
                }
            }
            scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);

            assertThat(fixture.resource().vote(fixture.key("1")).vote()).isEqualTo(Vote.PREPARED);
            fixture.resource().commit(fixture.key("1"));
        }
        assertThat(fixture.notes()).containsExactly("a", "b", "c");
    }

    /** A pool without auto-commit rolls back only after statements that it has seen. */
    @Test
    void refusedWorkLeavesNoTransactionOpen() throws SQLException {
        BranchScope scope = fixture.newScope(TestRules.CONVERSATION);
        scope.branches().seal();
        try (Connection physical = database.connect()) {
            physical.setAutoCommit(false);
            try (BranchScope.Binding binding = scope.bind();
                    Connection connection = fixture.connect(new NonClosingConnection(physical))) {
                assertThatThrownBy(() -> JdbcFixture.execute(connection, "insert into note values ('a')"))
                        .hasMessageContaining("already ended");
            }

            assertThat(fixture.query("select query from pg_stat_activity where datname = current_database()"))
                    .as("the refusal came after the mark")
                    .contains("ROLLBACK");
            assertThat(openSessions()).isEmpty();
        }
    }

    @Test
    void workThatLosesTheRaceJoinsTheWinnerAndLeavesNoTransactionOpen() throws Exception {
        try (Connection first = database.connect();
                Connection second = database.connect()) {
            for (int round = 0; round < 10; round++) {
                BranchScope scope = fixture.newScope(TestRules.CONVERSATION);
                CyclicBarrier start = new CyclicBarrier(2);
                FutureTask<Boolean> other = new FutureTask<>(() -> insert(scope, second, start));
                new Thread(other).start();
                insert(scope, first, start);
                other.get();

                assertThat(openSessions()).hasSize(1);
                fixture.resource().rollback(fixture.key("1"));
            }
        }
    }

    private boolean insert(BranchScope scope, Connection physical, CyclicBarrier start) throws Exception {
        try (BranchScope.Binding binding = scope.bind();
                Connection connection = fixture.connect(new NonClosingConnection(physical))) {
            start.await();
            JdbcFixture.local(
                    connection, local -> JdbcFixture.execute(local, "insert into note values (gen_random_uuid())"));
            return true;
        }
    }
}
