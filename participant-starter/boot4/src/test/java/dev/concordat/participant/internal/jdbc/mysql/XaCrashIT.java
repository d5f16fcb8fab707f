package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.RoundTripCounter;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.io.IOException;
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
@Tag("slow")
@NeedsLocalMySql
class XaCrashIT {

    private static final LocalMySql SERVER =
            LocalMySql.start("--log-bin", "--sync-binlog=1", "--innodb-rollback-on-timeout");
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final XaFixture fixture = new XaFixture(SERVER.createDatabase());

    @AfterEach
    void close() {
        fixture.close();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    private void eventually(Order order, BranchKey key, Object result) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> fixture.send(order, key).equals(result));
    }

    @Test
    @Tag("mysql")
    void commitAfterARestartIsProvenByTheFenceRow() throws IOException {
        try (RoundTripCounter wire = new RoundTripCounter(SERVER.port());
                XaFixture counted = new XaFixture(wire.before(fixture.database))) {
            counted.send(Order.COMMIT, counted.prepare("before"));
            BranchKey key = counted.prepare("restarted");
            SERVER.crash();
            SERVER.restart();

            String sent = wire.sentDuring(() -> await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> counted.send(Order.COMMIT, key) == CommitResult.DONE));

            assertThat(sent.substring(sent.lastIndexOf("xa commit"))).contains(XaPhaseTwoIT.FENCE_QUERY);
            assertThat(counted.notes()).containsExactly("before", "restarted");
        }
    }

    @Test
    @Tag("mysql")
    void preparedBranchesSurviveAKillOfTheServerAndOpenOnesDoNot() {
        BranchKey committed = fixture.prepare("committed");
        BranchKey aborted = fixture.prepare("aborted");

        assertThatThrownBy(() -> fixture.branch(newKey("1"), () -> {
                    fixture.write("open");
                    SERVER.crash();
                    SERVER.restart();
                }))
                .isInstanceOf(RuntimeException.class);

        await().atMost(LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(fixture.inDoubt()).containsExactly(committed, aborted));
        eventually(Order.COMMIT, committed, CommitResult.DONE);
        eventually(Order.ABORT, aborted, AbortResult.DONE);
        assertThat(fixture.send(Order.COMMIT, fixture.prepare("later"))).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("committed", "later");
    }

    /** Resetting a connection that still holds its prepared branch makes MariaDB lose the next XA COMMIT. */
    @Test
    void commitThatMariaDbOnlyReportsIsRetriedUntilItIsReal() throws SQLException {
        assumeTrue(SERVER.isMariaDb());
        BranchKey key = newKey("1");
        String xid = Xid.of(new Gid(XaFixture.OWNER, key, LIMIT), fixture.database.name())
                .sql();
        try (Connection connection = DriverManager.getConnection(
                fixture.database.url() + "&useResetConnection=true",
                fixture.database.user(),
                fixture.database.password())) {
            JdbcFixture.execute(connection, "xa start " + xid);
            JdbcFixture.execute(connection, "insert into note (text) values ('a')");
            JdbcFixture.execute(connection, new FenceTable(FenceTable.NAME).insertWork(XaFixture.OWNER, key));
            JdbcFixture.execute(connection, "xa end " + xid);
            JdbcFixture.execute(connection, "xa prepare " + xid);
            connection.unwrap(org.mariadb.jdbc.Connection.class).reset();
        }

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(fixture.send(Order.COMMIT, key))
                    .isEqualTo(fixture.notes().isEmpty() ? CommitResult.RETRY : CommitResult.DONE);
        }
        SERVER.crash();
        SERVER.restart();

        eventually(Order.COMMIT, key, CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("a");
    }

    @Test
    @Tag("mysql")
    void branchThatALockTimeoutHasRolledBackIsNotPrepared() {
        BranchKey holder = fixture.prepare("locked");

        assertThatThrownBy(() -> fixture.branch(newKey("1"), () -> {
                    fixture.write("before");
                    assertThatThrownBy(() -> fixture.write("locked")).hasMessageContaining("lock-timeout");
                    fixture.write("after");
                }))
                .hasMessageContainingAll("rolled it back", "innodb_rollback_on_timeout");

        assertThat(fixture.inDoubt()).containsExactly(holder);
        eventually(Order.ABORT, holder, AbortResult.DONE);
    }

    @Test
    @Tag("mysql")
    void noCommitIsLostThatRacesWithTheDisconnect() throws Exception {
        int races = Integer.getInteger("xa.races", 300);
        ExecutorService closer = Executors.newSingleThreadExecutor();
        try {
            for (int race = 0; race < races; race++) {
                Connection physical = fixture.database.connect();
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

                assertThat(fixture.send(Order.COMMIT, key)).as("race %d", race).isEqualTo(CommitResult.DONE);
                closed.get();
            }
        } finally {
            closer.shutdownNow();
        }
        assertThat(fixture.notes()).hasSize(races);
        assertThat(fixture.inDoubt()).isEmpty();
    }

    private BranchKey prepareOn(Connection physical, String text) {
        DataSource single = new EnlistingDataSource(new SingleConnectionDataSource(physical, true), fixture.enlistment);
        return Callee.prepareEarly(
                        newKey("1"),
                        () -> new TransactionTemplate(new DataSourceTransactionManager(single))
                                .executeWithoutResult(status ->
                                        new JdbcTemplate(single).update("insert into note (text) values (?)", text)))
                .get(0);
    }
}
