package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.LostHost;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.health.contributor.Status;

/** Tests that a service stops waiting for a primary that is lost, and keeps waiting for one that is slow. */
@Tag("slow")
@Tag("postgresql")
@Timeout(120)
class LostHostIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String WAITING = "select pid from pg_stat_activity where wait_event = 'SyncRep'";

    private final LocalPostgres primary = LocalPostgres.start();
    private final Database database = primary.createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();
    private final JdbcFixture admin = new JdbcFixture(primary.admin());
    private final LocalPostgres standby = primary.startStandby();

    @BeforeEach
    void replicateSynchronously() {
        admin.execute("alter system set synchronous_standby_names = '*'");
        admin.execute("select pg_reload_conf()");
        await().atMost(LIMIT)
                .until(() -> admin.query("select sync_state from pg_stat_replication"), List.of("sync")::equals);
        admin.execute("checkpoint");
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void aServiceResumesAfterThePacketsOfItsPrimaryAreDropped() {
        LostHost.verify(database, primary.port(), standby.port(), standby::promote);

        JdbcFixture promoted = new JdbcFixture(standby.copyOf(database));
        assertThat(promoted.notes()).containsExactlyInAnyOrder("prepared", "later");
        assertThat(promoted.prepared()).isEmpty();
    }

    /** All of these waits are longer than the silence after which a host counts as lost. */
    @Test
    void slowStatementsVotesAndStandbysLoseNothing() throws SQLException {
        fixture.execute(
                "create function slow() returns trigger language plpgsql as 'begin perform pg_sleep(7); return null; end'");
        fixture.execute("create constraint trigger slow after insert on note initially deferred for each row"
                + " when (new.text = 'slow vote') execute function slow()");
        try (PooledService service = new PooledService(Map.of("bank", database), 8)) {
            BranchKey prepared =
                    service.call("insert into note values ('prepared')", "bank").get(0);
            BranchKey slow = service.hold("insert into note values ('slow vote')", "bank");
            BranchKey stalled = service.hold("insert into note values ('stalled vote')", "bank");
            standby.stop();

            List<CompletableFuture<Object>> votes =
                    List.of(service.sendAsync(Order.PREPARE, slow), service.sendAsync(Order.PREPARE, stalled));
            CompletableFuture<Object> commit = service.sendAsync(Order.COMMIT, prepared);
            BranchKey statement = service.hold("insert into note select 'slow statement' from pg_sleep(7)", "bank");
            assertThat(commit).isNotDone();
            await().atMost(LIMIT)
                    .until(() ->
                            service.health().getDetails().toString().contains("synchronous standby does not respond"));
            for (int attempt = 0; attempt < 5; attempt++) {
                assertThat(service.send(Order.COMMIT, prepared)).isEqualTo(CommitResult.RETRY);
            }
            assertThat(admin.query(WAITING)).hasSizeLessThanOrEqualTo(3);
            assertThat(service.health().getStatus()).isEqualTo(Status.UP);
            standby.restart();

            assertThat(commit).succeedsWithin(LIMIT).isEqualTo(CommitResult.DONE);
            assertThat(votes).allSatisfy(vote -> assertThat(vote.join()).isEqualTo(Vote.PREPARED));
            assertThat(service.send(Order.PREPARE, statement)).isEqualTo(Vote.PREPARED);
            assertThat(List.of(prepared, slow, stalled, statement))
                    .allSatisfy(key ->
                            assertThat(service.deliver(Order.COMMIT, key)).isEqualTo(CommitResult.DONE));
            assertThat(fixture.notes()).hasSize(4);
            assertOwnTimeouts(service, 8);
        }
    }

    @Test
    void aVoteThatTimesOutLeavesNoSessionAndAbortsNoOtherTransaction() {
        try (PooledService service = new PooledService(Map.of("bank", database), 16)) {
            standby.stop();
            BranchKey hurried = service.hold("insert into note values ('hurried')", "bank", Duration.ofSeconds(3));
            assertThat(service.send(Order.PREPARE, hurried)).isEqualTo(Vote.REFUSED);
            await().atMost(LIMIT).until(() -> admin.query(WAITING).isEmpty());

            List<CompletableFuture<Object>> votes = Stream.of("a", "b", "c")
                    .map(text -> service.hold("insert into note values ('" + text + "')", "bank"))
                    .map(key -> service.sendAsync(Order.PREPARE, key))
                    .toList();
            await().atMost(LIMIT).until(() -> admin.query(WAITING).size() == votes.size());
            standby.restart();

            assertThat(votes)
                    .allSatisfy(vote -> assertThat(vote).succeedsWithin(LIMIT).isEqualTo(Vote.PREPARED));
            assertThat(service.deliver(Order.ABORT, hurried)).isEqualTo(AbortResult.DONE);
            assertThat(fixture.prepared()).hasSize(votes.size());
        }
    }

    @Test
    void anOrderThatMeetsAReindexLeavesNoWaitingSession() throws SQLException {
        try (PooledService service = new PooledService(Map.of("bank", database));
                Connection maintenance = database.connect()) {
            BranchKey key = PooledService.newKey("1");
            maintenance.setAutoCommit(false);
            JdbcFixture.execute(maintenance, "reindex table concordat_fence");

            assertThatThrownBy(() -> service.send(Order.ABORT, key)).hasMessageContaining("lock timeout");
            await().until(() ->
                    admin.query("select pid from pg_locks where not granted").isEmpty());
            maintenance.commit();

            assertThat(service.send(Order.ABORT, key)).isEqualTo(AbortResult.DONE);
        }
    }

    /** The driver reports only the last host's failure, so the primary's refusal looks like silence. */
    @Test
    void aFullServerInAListOfHostsStillEndsALockWaitItself() throws SQLException {
        String url = database.url().replaceFirst("(:\\d+)/", "$1," + ClosedPort.ADDRESS + "/");
        Database listed = new Database(database.name(), url, database.user(), database.password());
        try (PooledService service = new PooledService(Map.of("bank", listed));
                Connection maintenance = database.connect()) {
            assertThat(service.deliver(Order.ABORT, PooledService.newKey("1"))).isEqualTo(AbortResult.DONE);
            maintenance.setAutoCommit(false);
            JdbcFixture.execute(maintenance, "reindex table concordat_fence");
            admin.execute("alter database " + database.name() + " connection limit 0");

            assertThatThrownBy(() -> service.send(Order.ABORT, PooledService.newKey("1")))
                    .hasMessageContaining("lock timeout");
            maintenance.commit();
            admin.execute("alter database " + database.name() + " connection limit -1");
        }
    }

    /** Borrows that many connections at the same time. */
    private static void assertOwnTimeouts(PooledService service, int connections) throws SQLException {
        if (connections > 0) {
            try (Connection connection = service.dataSource("bank").getConnection()) {
                assertThat(connection.getNetworkTimeout()).isZero();
                assertOwnTimeouts(service, connections - 1);
            }
        }
    }
}
