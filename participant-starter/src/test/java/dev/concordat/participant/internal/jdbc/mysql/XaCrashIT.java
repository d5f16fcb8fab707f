package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.Bench;
import dev.concordat.participant.internal.jdbc.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.support.LocalMySql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests crashes and disconnects, on a server of its own with a binary log. {@code -Dxa.races} sets the number of races. */
@Tag("long")
class XaCrashIT {

    private static final LocalMySql SERVER =
            LocalMySql.start("--log-bin", "--sync-binlog=1", "--innodb-rollback-on-timeout");
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final XaBench bench = new XaBench(SERVER.createDatabase());

    @AfterEach
    void close() {
        bench.close();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    private void eventually(Order order, BranchKey key, Object result) {
        await().atMost(BOUND).pollDelay(Duration.ZERO).ignoreExceptions().until(() -> bench.send(order, key)
                .equals(result));
    }

    @Test
    void preparedBranchesSurviveAKillOfTheServerAndOpenOnesDoNot() {
        BranchKey committed = bench.prepare("committed");
        BranchKey aborted = bench.prepare("aborted");

        assertThatThrownBy(() -> bench.branch(newKey("1"), () -> {
                    bench.write("open");
                    SERVER.crash();
                    SERVER.restart();
                }))
                .isInstanceOf(RuntimeException.class);

        await().atMost(BOUND).ignoreExceptions().untilAsserted(() -> assertThat(bench.inDoubt())
                .containsExactly(committed, aborted));
        eventually(Order.COMMIT, committed, CommitResult.DONE);
        eventually(Order.ABORT, aborted, AbortResult.DONE);
        assertThat(bench.send(Order.COMMIT, bench.prepare("later"))).isEqualTo(CommitResult.DONE);
        assertThat(bench.notes()).containsExactly("committed", "later");
    }

    /** Resetting a connection that still holds its prepared branch makes MariaDB lose the next XA COMMIT. */
    @Test
    void commitThatMariaDbOnlyReportsIsRetriedUntilItIsReal() throws SQLException {
        assumeTrue(SERVER.isMariaDb());
        BranchKey key = newKey("1");
        String xid = Xid.of(new Gid(XaBench.OWNER, key, BOUND), bench.database.name())
                .sql();
        try (Connection connection = DriverManager.getConnection(
                bench.database.url() + "&useResetConnection=true", bench.database.user(), bench.database.password())) {
            Bench.execute(connection, "xa start " + xid);
            Bench.execute(connection, "insert into note (text) values ('a')");
            Bench.execute(connection, new FenceTable(FenceTable.NAME).insertWork(XaBench.OWNER, key));
            Bench.execute(connection, "xa end " + xid);
            Bench.execute(connection, "xa prepare " + xid);
            connection.unwrap(org.mariadb.jdbc.Connection.class).reset();
        }

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(bench.send(Order.COMMIT, key))
                    .isEqualTo(bench.notes().isEmpty() ? CommitResult.RETRY : CommitResult.DONE);
        }
        SERVER.crash();
        SERVER.restart();

        eventually(Order.COMMIT, key, CommitResult.DONE);
        assertThat(bench.notes()).containsExactly("a");
    }

    @Test
    void branchThatALockTimeoutHasRolledBackIsNotPrepared() {
        BranchKey holder = bench.prepare("locked");

        assertThatThrownBy(() -> bench.branch(newKey("1"), () -> {
                    bench.write("before");
                    assertThatThrownBy(() -> bench.write("locked")).hasMessageContaining("lock-timeout");
                    bench.write("after");
                }))
                .hasMessageContainingAll("rolled it back", "innodb_rollback_on_timeout");

        assertThat(bench.inDoubt()).containsExactly(holder);
        eventually(Order.ABORT, holder, AbortResult.DONE);
    }

    @Test
    void noCommitIsLostThatRacesWithTheDisconnect() throws Exception {
        int races = Integer.getInteger("xa.races", 300);
        ExecutorService closer = Executors.newSingleThreadExecutor();
        try {
            for (int race = 0; race < races; race++) {
                Connection physical = bench.database.connect();
                BranchKey key = prepareOn(physical, "n" + race);
                boolean abruptly = race % 2 == 0;
                Future<?> closed = closer.submit(() -> {
                    if (abruptly) {
                        physical.abort(Runnable::run);
                    }
                    physical.close();
                    return null;
                });
                LockSupport.parkNanos(race % 20 * 20_000L);

                assertThat(bench.send(Order.COMMIT, key)).as("race %d", race).isEqualTo(CommitResult.DONE);
                closed.get();
            }
        } finally {
            closer.shutdownNow();
        }
        assertThat(bench.notes()).hasSize(races);
        assertThat(bench.inDoubt()).isEmpty();
    }

    private BranchKey prepareOn(Connection physical, String text) {
        DataSource single = new EnlistingDataSource(new SingleConnectionDataSource(physical, true), bench.enlistment);
        return XaBench.call(newKey("1"), PrepareMode.ON_RETURN, () -> new TransactionTemplate(
                                new DataSourceTransactionManager(single))
                        .executeWithoutResult(
                                status -> new JdbcTemplate(single).update("insert into note (text) values (?)", text)))
                .get(0);
    }
}
