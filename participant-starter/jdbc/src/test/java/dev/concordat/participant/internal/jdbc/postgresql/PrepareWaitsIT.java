package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.RefusedVoteException;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the locks that the prepare batch may wait for, and the limits on those waits. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("postgresql")
@Tag("slow")
class PrepareWaitsIT {

    private static final Duration SHORT = Duration.ofMillis(300);

    private final Database database =
            JdbcFixture.withShortTimeout(PostgresServer.shared().createDatabase());
    private final JdbcFixture fixture = new JdbcFixture(database).withLockTimeout(SHORT);

    @BeforeAll
    void createTables() {
        fixture.withTables();
        fixture.execute("create table line (text text references note deferrable initially deferred)");
        fixture.execute("insert into note values ('row')");
    }

    @Test
    void waitForALockedFenceRowIsLimited() throws Exception {
        Gid gid = new Gid(JdbcFixture.OWNER, fixture.key("1"), Duration.ofSeconds(30));
        FenceTable fence = FenceLocation.inSchema("public");
        try (Connection holder = database.connect();
                Connection waiting = database.connect()) {
            holder.setAutoCommit(false);
            JdbcFixture.execute(holder, fence.insertWork(JdbcFixture.OWNER, gid.key()));
            waiting.setAutoCommit(false);

            SQLException thrown = catchThrowableOfType(
                    SQLException.class,
                    () -> JdbcFixture.execute(
                            waiting,
                            PrepareBatch.sql(gid, PrepareBatch.setLockTimeout(SHORT.toMillis() + "ms"), fence, "")));

            assertThat(thrown.getSQLState()).isEqualTo(PostgresStates.LOCK_NOT_AVAILABLE);
        }
    }

    @Test
    void lockWaitOfADeferredConstraintIsLimited() throws Exception {
        try (Connection other = database.connect()) {
            other.setAutoCommit(false);
            JdbcFixture.execute(other, "delete from note");

            assertThatThrownBy(() -> fixture.inBranch(
                            connection -> JdbcFixture.execute(connection, "insert into line values ('row')")))
                    .isInstanceOf(RefusedVoteException.class)
                    .hasMessageContaining("lock");
        }
        assertThat(fixture.prepared()).isEmpty();
    }

    @Test
    void lockWaitOfADeferredConstraintIsLimitedWithEarlyPrepare() throws Exception {
        try (Connection other = database.connect()) {
            other.setAutoCommit(false);
            JdbcFixture.execute(other, "delete from note");

            SQLException thrown = catchThrowableOfType(
                    SQLException.class,
                    () -> fixture.inBranch(
                            TestRules.EARLY_PREPARE,
                            connection -> JdbcFixture.execute(connection, "insert into line values ('row')")));

            assertThat(thrown.getSQLState()).isEqualTo(PostgresStates.LOCK_NOT_AVAILABLE);
        }
        assertThat(fixture.prepared()).isEmpty();
    }

    @Test
    void applicationsLockTimeoutAppliesToDeferredConstraints() throws Exception {
        try (Connection other = database.connect()) {
            other.setAutoCommit(false);
            JdbcFixture.execute(other, "delete from note");

            long before = System.nanoTime();
            SQLException thrown = catchThrowableOfType(
                    SQLException.class,
                    () -> fixture.inBranch(TestRules.EARLY_PREPARE, connection -> {
                        JdbcFixture.execute(connection, "set local lock_timeout = '1500ms'");
                        JdbcFixture.execute(connection, "insert into line values ('row')");
                    }));

            assertThat(thrown.getSQLState()).isEqualTo(PostgresStates.LOCK_NOT_AVAILABLE);
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofMillis(1400));
        }
    }
}
