package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.lockwait.LockWaitWatchdog;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests which statements the watcher cancels, and the errors that their callers get. */
@ExtendWith(OutputCaptureExtension.class)
class LockWaitCancellationTest {

    private static final int BACKEND = 7;
    private static final long LIMIT = 20_000;
    private static final TransactionId ID = TransactionId.of(1, new byte[10]);
    private static final String WAITS = "with recursive queue";
    private final SQLException cancelled = new SQLException("canceling statement", "57014");

    private final ScriptedDatabase server = new ScriptedDatabase("app");
    private final AtomicInteger checks = new AtomicInteger();
    private final LockWaitWatchdog watch = new LockWaitWatchdog(new LockInspector(server), checks::incrementAndGet);
    private final StatementWait branch = waiting(Duration.ofSeconds(1));
    private final Statement statement = mock();

    private static StatementWait waiting(Duration limit) {
        return new StatementWait(new BranchKey(ID, new BranchId("2")), BACKEND, limit);
    }

    @AfterEach
    void remove() {
        watch.remove(branch);
    }

    private void givenLockWait(int backend, long millis, @Nullable String tables, @Nullable String holder) {
        server.returnRows(WAITS, "backend,waited,tables,gid", new Object[] {backend, millis, tables, holder});
    }

    private void run() {
        watch.add(branch);
        branch.beforeStatement(statement);
    }

    private void awaitCancel() throws SQLException {
        verify(statement, timeout(LIMIT).atLeastOnce()).cancel();
    }

    /** Waits until the watcher has queried the server and processed the result. */
    private void awaitCheck() {
        await().until(() -> server.sent().stream().anyMatch(sql -> sql.contains(WAITS)));
        int before = checks.get();
        await().until(() -> checks.get() > before);
    }

    private static String gid(TransactionId transaction) {
        return new Gid(JdbcFixture.OWNER, new BranchKey(transaction, new BranchId("1")), Duration.ofSeconds(5))
                .format();
    }

    @Test
    void selfDeadlockErrorNamesBothBranchesAndTheTable() throws SQLException {
        givenLockWait(BACKEND, 1, "account", gid(ID));

        run();
        awaitCancel();

        assertThat(CanceledStatements.translate(branch, cancelled))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("branch 2 waits for a lock on account, which branch 1")
                .hasCause(cancelled);
    }

    @Test
    void lockTimeoutErrorNamesTheBlockingTransaction() throws SQLException {
        String holder = gid(TransactionId.of(2, new byte[10]));
        givenLockWait(BACKEND, 1_000, null, holder);

        run();
        awaitCancel();

        assertThat(CanceledStatements.translate(branch, cancelled))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("longer than 1000 ms for a lock, held by the prepared transaction " + holder)
                .extracting(thrown -> ((SQLException) thrown).getSQLState())
                .isEqualTo("55P03");
    }

    @Test
    void errorNamesNoHolderIfItIsUnknown() throws SQLException {
        givenLockWait(BACKEND, 1_000, "account", null);

        run();
        awaitCancel();

        assertThat(CanceledStatements.translate(branch, cancelled))
                .hasMessageContaining("a lock on account (concordat");
    }

    @Test
    void statementKeepsWaitingBeforeTheTimeout() throws SQLException {
        givenLockWait(BACKEND, 999, "account", null);

        run();
        awaitCheck();

        verify(statement, never()).cancel();
    }

    @Test
    void statementWithItsOwnLockTimeoutIsLeftToTheServer() throws SQLException {
        givenLockWait(BACKEND, 5_000, "account", null);
        branch.markApplicationTimeout();

        run();
        awaitCheck();

        verify(statement, never()).cancel();
    }

    @Test
    void otherBackendIsNotMistakenForTheBranch() throws SQLException {
        givenLockWait(BACKEND + 1, 5_000, "account", null);

        run();
        awaitCheck();

        verify(statement, never()).cancel();
    }

    @Test
    void statementOnTheUnwrappedConnectionIsCancelledByTheServer() {
        givenLockWait(BACKEND, 5_000, "account", null);
        branch.onUnwrap();

        watch.add(branch);

        await().until(() -> server.sent().stream().anyMatch(sql -> sql.contains("pg_cancel_backend")));
    }

    @Test
    void failedCheckIsRepeated() throws SQLException {
        givenLockWait(BACKEND, 5_000, "account", null);
        server.failOn(WAITS, "08006").once();

        run();

        verify(statement, timeout(LIMIT).atLeastOnce()).cancel();
    }

    @Test
    void failedChecksAreWarnedAboutOnce(CapturedOutput output) {
        server.failOn(WAITS, "08006");

        run();

        await().until(() ->
                server.sent().stream().filter(sql -> sql.contains(WAITS)).count() > 2);
        assertThat(output).containsOnlyOnce("Could not check the lock waits of branches");
    }

    @Test
    void unrelatedFailureIsNotExplained() throws SQLException {
        givenLockWait(BACKEND, 5_000, "account", null);
        run();
        awaitCancel();
        SQLException other = new SQLException("division by zero", "22012");

        assertThat((Throwable) CanceledStatements.translate(branch, other)).isSameAs(other);
    }
}
