package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.LostHost;
import dev.concordat.participant.internal.jdbc.MovingHost;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** Kills, cuts off or demotes a primary that has prepared branches, and promotes its replica. */
@Tag("campaign")
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
@Tag("mysql")
@NeedsLocalMySql
class XaFailoverIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String WARNING = "A failover of this database";

    private final ReplicatedServers servers = new ReplicatedServers();
    private final StubCoordinator coordinator = new StubCoordinator();
    private final Database database = servers.primary.createDatabase();
    private final XaFixture fixture = new XaFixture(servers.onEither(database));

    @AfterEach
    void close() {
        fixture.close();
        coordinator.close();
        servers.close();
    }

    /** Returns the first final result, as a coordinator would get it. */
    private Object deliver(Order order, BranchKey key) {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(
                        () -> fixture.send(order, key),
                        result -> result != CommitResult.RETRY && result != AbortResult.RETRY);
    }

    private void startService(Database on, String... properties) {
        new MySqlService(coordinator, Map.of("orders", on), properties).close();
    }

    @Test
    void semisynchronousReplicaFinishesEveryBranchOnceItIsPromoted(CapturedOutput output) throws SQLException {
        // The user then sees the replica's session, which must not count as another reader of the binary log.
        servers.primary.execute("grant process on *.* to " + database.user());
        startService(database);
        assertOnlyTheReplicaCountsAsReplicating();
        assertThat(output).doesNotContain(WARNING);
        BranchKey finished = fixture.prepare("finished");
        assertThat(deliver(Order.COMMIT, finished)).isEqualTo(CommitResult.DONE);
        BranchKey fenced = newKey("1");
        assertThat(deliver(Order.ABORT, fenced)).isEqualTo(AbortResult.DONE);
        BranchKey committed = fixture.prepare("committed");
        BranchKey aborted = fixture.prepare("aborted");

        servers.primary.crash();
        assertReplicaIsLeftUnchanged(committed, aborted);
        servers.promote();

        assertThat(deliver(Order.COMMIT, finished)).isEqualTo(CommitResult.DONE);
        assertThat(deliver(Order.COMMIT, committed)).isEqualTo(CommitResult.DONE);
        assertThat(deliver(Order.ABORT, aborted)).isEqualTo(AbortResult.DONE);
        BranchKey later =
                await().atMost(LIMIT).ignoreExceptions().until(() -> fixture.prepare("later"), Objects::nonNull);
        assertThat(deliver(Order.COMMIT, later)).isEqualTo(CommitResult.DONE);
        try (XaFixture restarted = new XaFixture(servers.onReplica(database))) {
            assertThatThrownBy(() -> restarted.branch(fenced, () -> restarted.write("late")))
                    .hasMessageContaining("too late");
            assertThat(restarted.notes()).containsExactly("committed", "finished", "later");
            assertThat(restarted.inDoubt()).isEmpty();
        }
    }

    @Test
    void aServiceResumesAfterThePacketsOfItsPrimaryAreDropped() {
        LostHost.verify(database, servers.primary.port(), servers.replica.port(), servers::promote);

        try (XaFixture promoted = new XaFixture(servers.onReplica(database))) {
            assertThat(promoted.notes()).containsExactly("later", "prepared");
            assertThat(promoted.inDoubt()).isEmpty();
        }
    }

    /** The lock lasts longer than the starter's network timeout. */
    @Test
    void aVoteOutlastsTheLockOfABackup() throws SQLException {
        try (PooledService service = new PooledService(Map.of("orders", MySqlDriver.MARIADB.of(database)), 4)) {
            BranchKey key = service.hold("insert into note (text) values ('a')", "orders");
            CompletableFuture<Object> vote;
            try (Connection backup = servers.primary.admin().connect();
                    Statement statement = backup.createStatement()) {
                statement.execute("flush tables with read lock");
                vote = service.sendAsync(Order.PREPARE, key);
                statement.execute("do sleep(8)");
                assertThat(vote).isNotDone();
            }

            assertThat(vote).succeedsWithin(LIMIT).isEqualTo(Vote.PREPARED);
            assertThat(service.deliver(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
            assertThat(fixture.notes()).containsExactly("a");
        }
    }

    /** The sessions of phase two have written before, and a read-only server accepts their XA COMMIT, on MariaDB only from root. */
    @Test
    void phaseTwoLeavesADemotedPrimaryUnchangedAndFollowsItsHostName() {
        try (MovingHost host = new MovingHost(servers.primary.port());
                PooledService service = new PooledService(
                        Map.of("orders", host.route(new Database(database.name(), database.url(), "root", ""))), 2)) {
            List<BranchKey> keys = Stream.of("before", "committed", "aborted")
                    .map(text -> service.call("insert into note (text) values ('" + text + "')", "orders")
                            .get(0))
                    .toList();
            assertThat(service.send(Order.COMMIT, keys.get(0))).isEqualTo(CommitResult.DONE);

            servers.primary.execute("set global read_only = ON");
            assertThatThrownBy(() -> service.send(Order.COMMIT, keys.get(1))).hasMessageContaining("read-only");
            assertThat(service.send(Order.ABORT, keys.get(2))).isEqualTo(AbortResult.RETRY);
            servers.promote();
            host.moveTo(servers.replica.port());

            assertThat(service.deliver(Order.COMMIT, keys.get(1))).isEqualTo(CommitResult.DONE);
            assertThat(service.deliver(Order.ABORT, keys.get(2))).isEqualTo(AbortResult.DONE);
            BranchKey later = await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(
                            () -> service.call("insert into note (text) values ('later')", "orders")
                                    .get(0),
                            Objects::nonNull);
            assertThat(service.deliver(Order.COMMIT, later)).isEqualTo(CommitResult.DONE);
        }
        assertThat(new JdbcTemplate(JdbcFixture.dataSource(servers.primary.admin())).queryForList("xa recover"))
                .hasSize(2);
        try (XaFixture promoted = new XaFixture(servers.onReplica(database))) {
            assertThat(promoted.notes()).containsExactly("before", "committed", "later");
        }
    }

    /** The user may not list channels. MySQL without GTIDs shows such a user nothing about them. */
    private void assertOnlyTheReplicaCountsAsReplicating() throws SQLException {
        servers.applyRelayLog();
        try (Connection primary = database.connect();
                Connection replica = servers.onReplica(database).connect()) {
            assertThat(new ReplicationChannels().find(primary)).isEmpty();
            if (servers.primary.isMariaDb()) {
                assertThat(new ReplicationChannels().find(replica)).isPresent();
                servers.replica.execute("stop replica sql_thread");
                assertThat(new ReplicationChannels().find(replica)).isPresent();
                servers.replica.execute("start replica sql_thread");
            }
        }
    }

    /** The server lets a privileged user write despite {@code read_only}. */
    private void assertReplicaIsLeftUnchanged(BranchKey committed, BranchKey aborted) {
        servers.applyRelayLog();
        try (XaFixture root = new XaFixture(
                new Database(database.name(), servers.onReplica(database).url(), "root", ""))) {
            assertThat(root.send(Order.COMMIT, committed)).isEqualTo(CommitResult.RETRY);
            assertThat(root.send(Order.ABORT, aborted)).isEqualTo(AbortResult.RETRY);
            assertThat(root.send(Order.ABORT, newKey("1"))).isEqualTo(AbortResult.RETRY);
            assertThat(root.plain.queryForList("xa recover")).hasSize(2);
            assertThat(root.plain.queryForList("select * from concordat_fence")).hasSize(2);
        }
    }

    @Test
    void branchThatATimeoutLeftUnreplicatedIsAHazardButNotOnAReadOnlyEngine() {
        servers.set("enabled = OFF");
        assertThatThrownBy(() -> startService(database)).hasStackTraceContaining("so they are asynchronous");
        servers.set("enabled = ON");
        servers.set("timeout = 1");
        assertThatThrownBy(() -> startService(database)).hasStackTraceContaining("timeout is 1 ms");
        servers.primary.execute("set global innodb_flush_log_at_trx_commit = 0");
        String asynchronous = "concordat.participant.asynchronous-replicas=allow";
        assertThatThrownBy(() -> startService(database, asynchronous))
                .hasStackTraceContaining("innodb_flush_log_at_trx_commit is 0");
        startService(database, asynchronous, "concordat.participant.unflushed-commits=allow");
        servers.primary.execute("set global innodb_flush_log_at_trx_commit = 1");
        servers.replica.execute("stop replica io_thread");
        BranchKey lost = fixture.prepare("lost");

        servers.primary.crash();
        servers.promote();

        assertThat(deliver(Order.COMMIT, lost)).isEqualTo(CommitResult.HAZARD);

        servers.replica.stop();
        servers.replica.restartWith("--innodb-read-only", "--skip-log-bin");

        try (MySqlService reader = new MySqlService(coordinator, Map.of("orders", servers.onReplica(database)))) {
            assertThat(reader.databases().resource().commit(lost).result()).isEqualTo(CommitResult.RETRY);
            assertThatThrownBy(
                            () -> reader.call(() -> reader.execute("orders", "insert into note (text) values ('a')")))
                    .hasMessageContaining("standby");
        }
    }
}
