package dev.concordat.participant.internal.jdbc;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.update;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Tests which branches the watcher checks, and for how long. */
class WatchedBranchTest {

    private static final String WAIT_QUERY = "with recursive queue";
    private static final String CANCEL = "pg_cancel_backend";
    private static final Duration WAIT_LIMIT = Duration.ofSeconds(20);

    /** Longer than the time before the watcher checks a statement, plus one tick. */
    private static final Duration SHORT_WAIT = Duration.ofMillis(500);

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final ScriptedDatabase server = fixture.server;
    private Connection connection = fixture.connection();

    WatchedBranchTest() throws SQLException {}

    @BeforeEach
    void givenLongLockWaits() {
        server.returnRows(WAIT_QUERY, "backend,waited,tables,gid", new Object[] {
            ScriptedDatabase.PROCESS, 60_000L, "account", null
        });
    }

    @AfterEach
    void end() throws SQLException {
        connection.close();
        fixture.close();
    }

    private void assertNoChecks() {
        server.sent().clear();
        await().during(SHORT_WAIT).atMost(WAIT_LIMIT).until(() -> !fixture.hasSent(WAIT_QUERY));
    }

    @Test
    void blockedStatementIsCancelledAndExplained() {
        server.blockOn("update account");

        assertThatThrownBy(() -> update(connection, "update account set balance = 0"))
                .hasMessageContaining("has waited longer than 10000 ms for a lock on account");
    }

    @Test
    void noChecksRunBetweenStatements() throws SQLException {
        update(connection, INSERT);

        assertNoChecks();
    }

    @Test
    void unwrappedConnectionIsWatchedUntilTheBranchEnds() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        connection.unwrap(BaseConnection.class);
        await().atMost(WAIT_LIMIT).until(() -> fixture.hasSent(CANCEL));

        connection.rollback();

        // A check that was in flight may still arrive.
        await().during(SHORT_WAIT).atMost(WAIT_LIMIT).until(() -> {
            boolean quiet = !fixture.hasSent(WAIT_QUERY);
            server.sent().clear();
            return quiet;
        });
    }

    @Test
    void applicationsLockTimeoutIsLeftToTheServer() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        update(connection, "set local lock_timeout = '3s'");
        connection.unwrap(BaseConnection.class);

        await().atMost(WAIT_LIMIT).until(() -> fixture.hasSent(WAIT_QUERY));
        await().during(SHORT_WAIT).atMost(WAIT_LIMIT).until(() -> !fixture.hasSent(CANCEL));
    }

    @Test
    void sessionsInitialLockTimeoutIsLeftToTheServer() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        server.returnRows(
                "pg_database d",
                "server,oid,name,session_user_name,role_name,superuser,lock_timeout,standby,backend,started",
                new Object[] {"server", 1L, "db1", "app", "app", false, "3s", false, 7, 0L});
        connection = fixture.connection();
        connection.unwrap(BaseConnection.class);

        await().atMost(WAIT_LIMIT).until(() -> fixture.hasSent(WAIT_QUERY));
        await().during(SHORT_WAIT).atMost(WAIT_LIMIT).until(() -> !fixture.hasSent(CANCEL));
    }
}
