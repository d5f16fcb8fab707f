package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests that a service fails to start if its branches could not work, and only then. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("campaign")
class StartupTrialIT {

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, prepare transaction, prepare a branch",
        "POSTGRESQL, commit prepared, commit or roll back",
        "POSTGRESQL, rollback prepared, commit or roll back",
        "POSTGRESQL, pg_prepared_xacts, list branches",
        "MARIADB, xa prepare, prepare a branch",
        "MARIADB, xa commit, commit or roll back",
        "MARIADB, xa recover, list branches"
    })
    void rejectedStatementFailsTheStart(Server server, String statement, String step) {
        Database database = RunningService.createDatabase(server);

        assertThatThrownBy(() -> RunningService.start(rejecting(database, statement, null, new AtomicBoolean(true)))
                        .close())
                .hasStackTraceContaining("DataSource 'dataSource': a trial could not " + step)
                .hasStackTraceContaining("rejected by the filter");
        assertThat(prepared(server, database)).isEmpty();
    }

    @Test
    void missingRightOnTheFenceTableFailsTheStart() {
        Database database = RunningService.createDatabase(Server.MARIADB);
        RunningService.start(plain(database)).close();
        MySqlServer.shared().execute("revoke insert on " + database.name() + ".* from " + database.user());

        assertThatThrownBy(() -> RunningService.start(plain(database)).close())
                .hasStackTraceContaining("a trial could not prepare a branch")
                .hasStackTraceContaining("concordat_fence");
    }

    @Test
    void transactionThatThePoolLeavesOpenNeitherFailsTheTrialNorIsLogged(CapturedOutput output) {
        try (HikariDataSource pool =
                (HikariDataSource) Pool.HIKARI.create(RunningService.createDatabase(Server.MARIADB), 1, false)) {
            pool.setConnectionInitSql("select * from account");
            // A pool of one connection admits no conversation.
            try (RunningService service = RunningService.start(pool)) {
                assertThat(service.deposit(Prepare.ON_RETURN)).isOne();
            }
        }
        assertThat(output).doesNotContain("XAER", "Could not verify");
    }

    @Test
    void serviceStartsWhileNoSlotIsFree() {
        Database database = RunningService.createDatabase(Server.POSTGRESQL);
        AtomicBoolean full = new AtomicBoolean(true);

        try (RunningService service = RunningService.start(rejecting(database, "prepare transaction", "53200", full))) {
            full.set(false);

            assertThat(service.deposit()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource
    void instancesThatStartTogetherLeaveNothingBehind(Server server) {
        Database database = RunningService.createDatabase(server);
        // Spring Boot cannot configure logging concurrently, and skips that while another application is running.
        RunningService other = RunningService.start(plain(RunningService.createDatabase(server)));
        try (other;
                ExecutorService threads = Executors.newCachedThreadPool()) {
            List<CompletableFuture<RunningService>> starts = Stream.generate(
                            () -> CompletableFuture.supplyAsync(() -> RunningService.start(plain(database)), threads))
                    .limit(3)
                    .toList();
            starts.stream().map(CompletableFuture::join).toList().forEach(RunningService::close);
        }
        assertThat(prepared(server, database)).isEmpty();
        assertThat(new JdbcTemplate(plain(database)).queryForList("select * from concordat_fence"))
                .isEmpty();
    }

    @Test
    void nextStartRollsBackTheBranchOfAnInterruptedTrial() {
        Database database = RunningService.createDatabase(Server.POSTGRESQL);
        RunningService.start(plain(database)).close();
        AtomicBoolean cutOff = new AtomicBoolean();
        DataSource dying = ProxyDataSourceBuilder.create(rejecting(database, "", "08006", cutOff))
                .afterQuery((execution, queries) ->
                        cutOff.compareAndSet(false, queries.get(0).getQuery().contains("prepare transaction")))
                .build();
        RunningService.start(opaque(dying)).close();
        assertThat(prepared(Server.POSTGRESQL, database)).hasSize(1);

        try (RunningService service = RunningService.start(plain(database))) {
            assertThat(service.deposit()).isOne();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> prepared(Server.POSTGRESQL, database).isEmpty());
        }
    }

    private static List<?> prepared(Server server, Database database) {
        return new JdbcTemplate(plain(database))
                .queryForList(
                        server == Server.MARIADB
                                ? "xa recover"
                                : "select gid from pg_prepared_xacts where database = current_database()");
    }

    private static DataSource plain(Database database) {
        return new DriverManagerDataSource(database.url(), database.user(), database.password());
    }

    /** Returns a DataSource that fails statements with this text while {@code active} is set. */
    private static DataSource rejecting(Database database, String text, @Nullable String state, AtomicBoolean active) {
        return opaque(ProxyDataSourceBuilder.create(plain(database))
                .beforeQuery((execution, queries) -> {
                    if (active.get() && queries.get(0).getQuery().contains(text)) {
                        StartupTrialIT.<RuntimeException>raise(new SQLException("rejected by the filter", state));
                    }
                })
                .build());
    }

    @SuppressWarnings("unchecked") // A listener cannot declare the exception.
    private static <E extends Exception> void raise(Exception e) throws E {
        throw (E) e;
    }

    /** Hides the proxy, so that phase two also passes it. */
    private static DataSource opaque(DataSource target) {
        return new AbstractDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return target.getConnection();
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return target.getConnection(user, password);
            }
        };
    }
}
