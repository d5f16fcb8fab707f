package dev.concordat.participant.internal.jdbc;

import static dev.concordat.participant.internal.jdbc.ScriptedBench.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedBench.update;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.PrepareMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Tests which branches the watcher checks, and for how long. */
class WatchedBranchTest {

    private static final String LOOK = "with recursive queue";
    private static final String CANCEL = "pg_cancel_backend";
    private static final Duration SOON = Duration.ofSeconds(20);

    /** Longer than the time before the watcher checks a statement, plus one tick. */
    private static final Duration A_WHILE = Duration.ofMillis(500);

    private final ScriptedBench bench = new ScriptedBench(PrepareMode.ON_RETURN);
    private final ScriptedDatabase server = bench.server;
    private Connection connection = bench.connection();

    WatchedBranchTest() throws SQLException {}

    @BeforeEach
    void everybodyWaitsForLong() {
        server.answers(
                LOOK, "backend,waited,tables,gid", new Object[] {ScriptedDatabase.PROCESS, 60_000L, "account", null});
    }

    @AfterEach
    void end() throws SQLException {
        connection.close();
        bench.close();
    }

    private void nobodyLooks() {
        server.sent().clear();
        await().during(A_WHILE).atMost(SOON).until(() -> !bench.hasSent(LOOK));
    }

    @Test
    void blockedStatementIsCancelledAndExplained() {
        server.waitsInVain("update account");

        assertThatThrownBy(() -> update(connection, "update account set balance = 0"))
                .hasMessageContaining("has waited longer than 10000 ms for a lock on account");
    }

    @Test
    void noChecksRunBetweenStatements() throws SQLException {
        update(connection, INSERT);

        nobodyLooks();
    }

    @Test
    void unwrappedConnectionIsWatchedUntilTheBranchEnds() throws SQLException {
        connection.unwrap(BaseConnection.class);
        await().atMost(SOON).until(() -> bench.hasSent(CANCEL));

        connection.rollback();

        // A check that was in flight may still arrive.
        await().during(A_WHILE).atMost(SOON).until(() -> {
            boolean quiet = !bench.hasSent(LOOK);
            server.sent().clear();
            return quiet;
        });
    }

    @Test
    void applicationsLockTimeoutIsLeftToTheServer() throws SQLException {
        update(connection, "set local lock_timeout = '3s'");
        connection.unwrap(BaseConnection.class);

        await().atMost(SOON).until(() -> bench.hasSent(LOOK));
        await().during(A_WHILE).atMost(SOON).until(() -> !bench.hasSent(CANCEL));
    }

    @Test
    void sessionsInitialLockTimeoutIsLeftToTheServer() throws SQLException {
        server.answers(
                "pg_database d",
                "server,oid,name,session_user_name,role_name,superuser,lock_timeout,standby,backend,started",
                new Object[] {"server", 1L, "db1", "app", "app", false, "3s", false, 7, 0L});
        connection = bench.connection();
        connection.unwrap(BaseConnection.class);

        await().atMost(SOON).until(() -> bench.hasSent(LOOK));
        await().during(A_WHILE).atMost(SOON).until(() -> !bench.hasSent(CANCEL));
    }
}
