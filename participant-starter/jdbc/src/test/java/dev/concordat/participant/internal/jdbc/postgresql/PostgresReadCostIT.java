package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.JdbcDefaults;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.RoundTripCounter;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

/** Counts the round trips of reads that are no branch, and checks that their guards still reject writes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("postgresql")
class PostgresReadCostIT {

    private static final String QUERY = "select count(*) from note where text in (?, ?)";

    private final Database direct = PostgresServer.shared().createDatabase();
    private final RoundTripCounter wire = new RoundTripCounter(
            URI.create(direct.url().substring("jdbc:".length())).getPort());
    private final HikariDataSource pool = pool("");
    private final JdbcFixture fixture = new JdbcFixture(direct).withTables();
    private final JdbcTemplate inScope = new JdbcTemplate(fixture.enlist(pool));
    private final DataSource rejecting = rejectingContextlessWork(pool);
    private final JdbcTemplate inTask = new JdbcTemplate(rejecting);
    private final ExecutorService executor = Executors.newSingleThreadExecutor();

    private HikariDataSource pool(String readOnlyMode) {
        HikariDataSource counted = new HikariDataSource();
        counted.setJdbcUrl(wire.before(direct).url());
        counted.setUsername(direct.user());
        counted.setPassword(direct.password());
        counted.setMaximumPoolSize(1);
        if (!readOnlyMode.isEmpty()) {
            counted.addDataSourceProperty("readOnlyMode", readOnlyMode);
        }
        return counted;
    }

    private static DataSource rejectingContextlessWork(DataSource pool) {
        OutsideWrites writes = new OutsideWrites(
                OutsideWrites.Mode.ALLOW, new CallSites(List.of()), System::nanoTime, ContextlessWork.rejecting());
        return new EnlistingDataSource(
                pool,
                new BranchEnlistment(
                        () -> new BranchSettings(JdbcFixture.OWNER, Duration.ZERO, WaitReporter.NONE),
                        Databases::new,
                        JdbcDefaults::callbacks,
                        () -> writes,
                        IndependentPackages.DEFAULTS));
    }

    @BeforeAll
    void createObjects() throws Exception {
        fixture.execute("create function writes(wanted boolean) returns int language plpgsql as"
                + " 'begin if wanted then insert into note values (''x''); end if; return 1; end'");
        fixture.execute("create view writing as select n, writes(n > 1) from generate_series(1, 2) n");
        // The thread must not start in a scope.
        executor.submit(() -> {}).get();
    }

    @AfterAll
    void close() {
        executor.shutdownNow();
        fixture.resource().held().close();
        pool.close();
        wire.close();
    }

    /** The pool sometimes checks a connection. */
    private int leastRoundTrips(Runnable work) {
        return IntStream.range(0, 5).map(run -> wire.during(work)).min().orElseThrow();
    }

    private void runTask(Runnable work) {
        try {
            executor.submit(() -> work.run()).get();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private void runLocalTransaction(boolean readOnly, Runnable work) {
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(rejecting));
        local.setReadOnly(readOnly);
        runTask(() -> local.executeWithoutResult(status -> work.run()));
    }

    private void assertRejected(Runnable task) {
        assertThatThrownBy(task::run).hasRootCauseInstanceOf(IllegalTransactionStateException.class);
        assertThat(fixture.notes()).isEmpty();
    }

    @Test
    void queryInAGlobalTransactionTakesTwoRoundTrips() {
        try (BranchScope.Binding binding = fixture.begin()) {
            assertThat(leastRoundTrips(() -> inScope.queryForList(QUERY, "a", "b")))
                    .isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"transaction", "ignore", "always"})
    void queryCannotWriteAndLeavesItsSessionUnchanged(String readOnlyMode) throws SQLException {
        try (HikariDataSource other = pool(readOnlyMode)) {
            try (BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE)) {
                JdbcTemplate jdbc = new JdbcTemplate(fixture.enlist(other));
                jdbc.queryForList("select writes(false)");
                assertThatThrownBy(() -> jdbc.queryForList("select writes(true)"))
                        .isInstanceOf(BranchRefusedException.class);
            }
            try (Connection session = other.getConnection()) {
                assertThat(session.getAutoCommit()).isTrue();
                JdbcFixture.execute(session, "delete from note where false");
            }
        }
        assertThat(fixture.notes()).isEmpty();
    }

    @Test
    void queryIsRepeatedIfItsTableHasChanged() {
        fixture.execute("create table changing as select 1 as first");
        try (BranchScope.Binding binding = fixture.begin()) {
            // The driver has the server keep the plan from the fifth execution on.
            IntStream.range(0, 6).forEach(run -> inScope.queryForList("select * from changing where first = ?", 1));
            fixture.execute("alter table changing add column second int");

            assertThat(inScope.queryForMap("select * from changing where first = ?", 1))
                    .containsKey("second");
        }
    }

    @Test
    void guardOfATaskAddsOneRoundTripToAQueryAndTwoToALocalTransaction() {
        Runnable query = () -> inTask.queryForList(QUERY, "a", "b");

        assertThat(leastRoundTrips(() -> runTask(query))).isEqualTo(2);
        assertThat(leastRoundTrips(() -> runLocalTransaction(false, query))).isEqualTo(4);
    }

    @Test
    void taskCannotWriteThroughAFunctionThatHasOnlyReadSoFar() {
        runTask(() -> inTask.queryForList("select writes(?)", false));

        assertRejected(() -> runTask(() -> inTask.queryForList("select writes(?)", true)));
    }

    @Test
    void taskCannotWriteThroughAViewThatHasOnlyReadSoFar() {
        String query = "select * from writing where n = ? limit 1";
        runTask(() -> inTask.queryForList(query, 1));

        assertRejected(() -> runTask(() -> inTask.queryForList(query, 2)));
        assertRejected(() -> runLocalTransaction(false, () -> inTask.queryForList(query, 2)));
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "false, commit;", "true, commit;", "false, rollback;"})
    void taskCannotWriteAfterAQuery(boolean readOnly, String prefix) {
        runTask(() -> inTask.queryForList(QUERY, "a", "b"));

        assertRejected(() -> runLocalTransaction(readOnly, () -> {
            inTask.queryForList(QUERY, "a", "b");
            inTask.execute(prefix + "insert into note values ('x')");
        }));
    }

    @Test
    void taskCannotLeaveItsTransactionIfThePoolHasAutoCommitOff() {
        try (HikariDataSource manual = pool("")) {
            manual.setAutoCommit(false);
            JdbcTemplate jdbc = new JdbcTemplate(rejectingContextlessWork(manual));

            assertRejected(() -> runTask(() -> jdbc.execute("commit; insert into note values ('x')")));
        }
    }
}
