package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.jdbc.datasource.SettingsGuard;
import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests a primary with a synchronous standby that is stopped, and promoted in the last test. */
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@Tag("postgresql")
class FailoverIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String ASYNCHRONOUS = "concordat.participant.asynchronous-replicas=allow";
    private static final String WAITING = " from pg_stat_activity where wait_event = 'SyncRep'";

    private final LocalPostgres primary = LocalPostgres.start();
    private final Database database = primary.createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();
    private final JdbcFixture admin = new JdbcFixture(primary.admin());
    private final LocalPostgres standby = primary.startStandby();

    @BeforeAll
    void awaitStreaming() {
        await().atMost(LIMIT)
                .until(() -> admin.query("select state from pg_stat_replication"), List.of("streaming")::equals);
    }

    @AfterAll
    void stop() {
        standby.close();
        primary.close();
    }

    private void synchronousStandbys(String names, String state) {
        admin.execute("alter system set synchronous_standby_names = '" + names + "'");
        admin.execute("select pg_reload_conf()");
        await().atMost(LIMIT)
                .until(() -> admin.query("select sync_state from pg_stat_replication"), List.of(state)::equals);
        // The checkpointer activates the setting, and reloads its configuration before a checkpoint.
        admin.execute("checkpoint");
    }

    private static String insert(String text) {
        return "insert into note values ('" + text + "')";
    }

    private void withStandbyStopped(Runnable test) {
        synchronousStandbys("*", "sync");
        standby.stop();
        try {
            test.run();
        } finally {
            standby.restart();
        }
    }

    /** Cancels or terminates the next session that waits for the standby. */
    private CompletableFuture<Void> interruptTheWait(String function) {
        return CompletableFuture.runAsync(
                () -> await().atMost(LIMIT)
                        .until(() -> !admin.query("select " + function + "(pid)" + WAITING)
                                .isEmpty()),
                task -> new Thread(task).start());
    }

    /** Repeats an order until it gets a final result, as the coordinator does. */
    private void awaitResult(Order order, BranchKey key, Object result) {
        await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IllegalStateException.class)
                .until(() -> DirectOrders.send(fixture.resource(), order, key).result(), result::equals);
    }

    @Test
    void aPrepareThatTheStandbyLacksIsNoYesVote() {
        withStandbyStopped(() -> {
            CompletableFuture<Void> interrupted = interruptTheWait("pg_terminate_backend");
            assertThatThrownBy(() -> fixture.inBranch(
                            TestRules.EARLY_PREPARE,
                            connection -> JdbcFixture.execute(connection, insert("lost answer"))))
                    .isInstanceOf(SQLException.class);
            interrupted.join();

            assertThat(fixture.prepared()).hasSize(1);
            assertThat(fixture.branches().sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
            assertThatThrownBy(() -> fixture.resource().vote(fixture.key("1")))
                    .hasMessageContaining("synchronous standby");
        });

        awaitResult(Order.PREPARE, fixture.key("1"), Vote.PREPARED);
        awaitResult(Order.ABORT, fixture.key("1"), AbortResult.DONE);
        assertThat(fixture.query("select branch from concordat_fence")).containsOnly("1");
    }

    @Test
    void aPrepareWhoseWaitWasCanceledIsNoYesVote() {
        withStandbyStopped(() -> {
            CompletableFuture<Void> interrupted = interruptTheWait("pg_cancel_backend");
            assertThatThrownBy(() -> fixture.inBranch(
                            TestRules.EARLY_PREPARE, connection -> JdbcFixture.execute(connection, insert("canceled"))))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("synchronous standby");
            interrupted.join();
        });

        awaitResult(Order.ABORT, fixture.key("1"), AbortResult.DONE);
    }

    @Test
    void aCommitThatTheStandbyLacksIsNotDone() throws SQLException {
        fixture.inBranch(connection -> JdbcFixture.execute(connection, insert("committed")));
        BranchKey key = fixture.key("1");

        withStandbyStopped(() -> {
            CompletableFuture<Void> interrupted = interruptTheWait("pg_cancel_backend");
            assertThat(fixture.resource().commit(key).result()).isEqualTo(CommitResult.RETRY);
            interrupted.join();

            assertThat(fixture.notes()).contains("committed");
            assertThat(fixture.resource().commit(key).result()).isEqualTo(CommitResult.RETRY);
        });

        awaitResult(Order.COMMIT, key, CommitResult.DONE);
    }

    @Test
    void aReplicaIsReadWithoutTagsAndAsynchronousReplicationIsReported(CapturedOutput output) {
        synchronousStandbys("*", "sync");

        try (PooledService service =
                new PooledService(Map.of("writer", database, "reader", standby.copyOf(database)), 2, ASYNCHRONOUS)) {
            assertThat(output).doesNotContain("connects to a standby");
            synchronousStandbys("", "async");
            assertThat(service.call("select text from note", "reader")).isEmpty();
            BranchKey key = service.call(insert("untagged"), "writer").get(0);

            assertThat(key.branch().value()).isEqualTo("1");
            assertThat(service.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
            assertThat(service.health().getStatus()).isEqualTo(Status.UP);
            assertThat(service.health().getDetails().toString()).contains("replicationWarnings");
            synchronousStandbys("*", "sync");
            assertThat(service.health().getDetails().toString()).doesNotContain("replicationWarnings");
            synchronousStandbys("", "async");
            assertThat(service.health().getDetails().toString()).contains("synchronous_standby_names is empty");
        }
    }

    @Test
    void anAsynchronousStandbyStopsTheStartUnlessItIsAllowed() {
        synchronousStandbys("", "async");

        assertThatThrownBy(() -> new PooledService(Map.of("bank", database)).close())
                .hasStackTraceContaining("synchronous_standby_names is empty");
        assertCommits("asynchronous", ASYNCHRONOUS);
    }

    @Test
    void aStandbyThatConnectsLaterStopsNewBranchesUntilItIsSynchronous(CapturedOutput output) {
        synchronousStandbys("", "async");
        standby.stop();
        String logsRecovery = "logging.level." + SettingsGuard.class.getName() + "=info";
        try (PooledService service = new PooledService(Map.of("bank", database), 2, logsRecovery)) {
            BranchKey prepared;
            try {
                prepared = service.call(insert("prepared earlier"), "bank").get(0);
            } finally {
                standby.restart();
            }

            awaitAdmission(service, false);

            assertThatThrownBy(() -> service.call(insert("refused"), "bank"))
                    .hasStackTraceContaining("synchronous_standby_names is empty")
                    .hasStackTraceContaining(ASYNCHRONOUS);
            assertThat(service.health().getStatus()).isEqualTo(Status.UP);
            assertThat(service.health().getDetails().get("branchRefusal"))
                    .asString()
                    .contains(ASYNCHRONOUS);
            assertThat(service.send(Order.COMMIT, prepared)).isEqualTo(CommitResult.DONE);
            new JdbcTemplate(service.dataSource("bank")).update(insert("outside"));

            synchronousStandbys("*", "sync");
            awaitAdmission(service, true);

            assertThat(service.send(
                            Order.COMMIT,
                            service.call(insert("accepted"), "bank").get(0)))
                    .isEqualTo(CommitResult.DONE);
        }
        assertThat(fixture.notes())
                .contains("prepared earlier", "outside", "accepted")
                .doesNotContain("refused");
        assertThat(output.getAll())
                .containsOnlyOnce("New branches are refused")
                .containsOnlyOnce("accepts branches again");
    }

    private static void awaitAdmission(PooledService service, boolean admits) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(service.health().getDetails()).containsEntry("admitsBranches", admits));
    }

    @Test
    void anArchiverAndAnInactiveSlotAreNoStandbys() throws SQLException {
        synchronousStandbys("", "async");
        standby.stop();
        admin.execute("select pg_create_physical_replication_slot('archive')");
        Properties archiver = new Properties();
        archiver.putAll(Map.of(
                "user", primary.admin().user(),
                "password", primary.admin().password(),
                "replication", "true",
                "preferQueryMode", "simple",
                "assumeMinServerVersion", "14",
                "ApplicationName", "pg_receivewal"));
        try (Connection sender = DriverManager.getConnection(primary.admin().url(), archiver)) {
            assertThat(admin.query("select application_name from pg_stat_replication"))
                    .contains("pg_receivewal");
            assertCommits("archived");
        } finally {
            admin.execute("select pg_drop_replication_slot('archive')");
            standby.restart();
        }
    }

    @Test
    void aServerWithoutFsyncStopsNewBranchesAndTheStartUnlessThatIsAllowed() {
        synchronousStandbys("*", "sync");
        try (PooledService running = new PooledService(Map.of("bank", database))) {
            setFsync("off");
            assertThatThrownBy(() -> new PooledService(Map.of("bank", database)).close())
                    .hasStackTraceContaining("fsync is off");
            assertCommits("unflushed", "concordat.participant.unflushed-commits=allow");

            awaitAdmission(running, false);
            assertThatThrownBy(() -> running.call(insert("refused"), "bank")).hasStackTraceContaining("fsync is off");
        } finally {
            setFsync("on");
        }
    }

    private void setFsync(String value) {
        admin.execute("alter system set fsync = " + value);
        admin.execute("select pg_reload_conf()");
        await().atMost(LIMIT).until(() -> admin.query("show fsync"), List.of(value)::equals);
    }

    private void assertCommits(String note, String... properties) {
        try (PooledService service = new PooledService(Map.of("bank", database), 2, properties)) {
            assertThat(service.send(
                            Order.COMMIT, service.call(insert(note), "bank").get(0)))
                    .isEqualTo(CommitResult.DONE);
        }
        assertThat(fixture.notes()).contains(note);
    }

    /** The proxy does not call {@code setReadOnly} on the connections of its read-only target. */
    @Test
    void aWriteAfterAReadOnTheStandbyOfALazyProxyReachesThePrimary() {
        try (PooledService service =
                new PooledService(Map.of("writer", database, "reader", standby.copyOf(database)), 4, ASYNCHRONOUS)) {
            LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(service.dataSource("writer"));
            lazy.setReadOnlyDataSource(service.dataSource("reader"));
            JdbcTemplate jdbc = new JdbcTemplate(lazy);
            TransactionTemplate writing = new TransactionTemplate(new JdbcTransactionManager(lazy));
            TransactionTemplate reading = new TransactionTemplate(new JdbcTransactionManager(lazy));
            reading.setReadOnly(true);

            service.global(() -> {
                reading.executeWithoutResult(
                        status -> assertThat(jdbc.queryForObject("select pg_is_in_recovery()", Boolean.class))
                                .isTrue());
                writing.executeWithoutResult(status -> jdbc.update(insert("after a read")));
                reading.executeWithoutResult(
                        status -> assertThat(jdbc.queryForList("select text from note", String.class))
                                .contains("after a read"));
            });

            assertThat(fixture.notes()).contains("after a read");
        }
    }

    @Test
    @org.junit.jupiter.api.Order(Integer.MAX_VALUE)
    void aServiceThatStartsOnTheStandbyParticipatesAfterThePromotion(CapturedOutput output) throws SQLException {
        synchronousStandbys("*", "sync");
        fixture.inBranch(connection -> JdbcFixture.execute(connection, insert("before")));
        BranchKey before = fixture.key("1");
        Database onStandby = standby.copyOf(database);
        try (Connection reader = fixture.connect(onStandby.connect());
                PooledService service = new PooledService(Map.of("bank", onStandby))) {
            run(reader, "select 1");
            primary.crash();

            assertThat(output).contains("connects to a standby");
            assertThat(service.health().getStatus()).isEqualTo(Status.DOWN);
            assertThat(service.send(Order.COMMIT, before)).isEqualTo(CommitResult.RETRY);
            assertThat(service.send(Order.ABORT, PooledService.newKey("1"))).isEqualTo(AbortResult.RETRY);
            assertThatThrownBy(() -> service.call(insert("early"), "bank")).hasMessageContaining("on a standby");

            standby.promote();

            await().atMost(LIMIT).until(() -> service.health().getStatus(), Status.UP::equals);
            assertThat(service.send(Order.COMMIT, before)).isEqualTo(CommitResult.DONE);
            assertThat(service.send(
                            Order.COMMIT, service.call(insert("after"), "bank").get(0)))
                    .isEqualTo(CommitResult.DONE);
            // Phase two for this connection still connects to the former primary.
            assertThatThrownBy(() -> run(reader, insert("stranded"))).hasMessageContaining("began on a standby");
        }
        assertThat(new JdbcFixture(onStandby).notes()).contains("before", "after");
        assertThat(new JdbcFixture(onStandby).prepared()).isEmpty();
    }

    private void run(Connection connection, String sql) throws SQLException {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try {
            JdbcFixture.local(connection, local -> JdbcFixture.execute(local, sql));
        } finally {
            binding.close();
        }
    }
}
