package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests branches that wait for locks that are not released, and how long they wait. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("postgresql")
class LockWaitsIT {

    private final Database database =
            JdbcFixture.withShortTimeout(PostgresServer.shared().createDatabase());
    private final JdbcFixture fixture = new JdbcFixture(database);

    @BeforeAll
    void createTables() {
        fixture.withTables();
    }

    @BeforeEach
    void clear() {
        fixture.prepared().forEach(gid -> fixture.execute("rollback prepared '" + gid + "'"));
        fixture.execute("truncate note, concordat_fence");
        fixture.execute("insert into note values ('row')");
        fixture.withLockTimeout(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update note set text = text || '!' where text = 'row'",
                "delete from note",
                "select 1 from note where text = 'row' for update",
                "insert into note values ('new')",
                "lock table note",
                "select pg_advisory_xact_lock(77)",
            })
    void waitForAnOwnPreparedBranchIsDetectedWithinASecond(String sql) throws Exception {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect()) {
            JdbcFixture.local(connection, local -> {
                JdbcFixture.execute(local, "select pg_advisory_xact_lock(77)");
                JdbcFixture.execute(local, "update note set text = text where text = 'row'");
                JdbcFixture.execute(local, "insert into note values ('new')");
            });
            long before = System.nanoTime();
            assertThatThrownBy(() -> JdbcFixture.local(connection, local -> JdbcFixture.execute(local, sql)))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("branch 2 waits for a lock")
                    .hasMessageContaining("branch 1 of the same transaction")
                    .hasMessageContaining("@Transactional")
                    .satisfies(thrown -> {
                        if (!sql.contains("advisory")) {
                            assertThat(thrown).hasMessageContaining("note");
                        }
                    });
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(3));
        } finally {
            binding.close();
        }
    }

    @Test
    void lockWaitIsStillLimitedAfterARollbackToASavepoint() throws Exception {
        fixture.withLockTimeout(Duration.ofMillis(500));
        try (Connection other = database.connect()) {
            other.setAutoCommit(false);
            JdbcFixture.execute(other, "update note set text = 'held'");

            SQLException thrown = catchThrowableOfType(
                    SQLException.class,
                    () -> fixture.inBranch(connection -> {
                        connection.setAutoCommit(false);
                        Savepoint savepoint = connection.setSavepoint();
                        JdbcFixture.execute(connection, "select 1");
                        connection.rollback(savepoint);
                        JdbcFixture.execute(connection, "update note set text = 'mine'");
                    }));

            assertThat(thrown.getSQLState()).isEqualTo("55P03");
            assertThat(thrown.getMessage()).contains("lock-timeout").contains("note");
            other.rollback();
        }
    }

    @Test
    void applicationsLockTimeoutTakesPrecedence() throws Exception {
        fixture.withLockTimeout(Duration.ofMillis(300));
        try (Connection other = database.connect()) {
            other.setAutoCommit(false);
            JdbcFixture.execute(other, "update note set text = 'held'");

            long before = System.nanoTime();
            SQLException thrown = catchThrowableOfType(
                    SQLException.class,
                    () -> fixture.inBranch(connection -> {
                        JdbcFixture.execute(connection, "set local lock_timeout = '1500ms'");
                        JdbcFixture.execute(connection, "update note set text = 'mine'");
                    }));

            assertThat(thrown.getSQLState()).isEqualTo("55P03");
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofMillis(1400));
            other.rollback();
        }
    }

    @Test
    void aSlowStatementThatWaitsForNoLockIsLeftAlone() throws Exception {
        fixture.withLockTimeout(Duration.ofMillis(100));
        fixture.inBranch(connection -> {
            JdbcFixture.execute(connection, "select pg_sleep(1)");
            JdbcFixture.execute(connection, "insert into note values ('x')");
        });
        assertThat(fixture.prepared()).hasSize(1);
    }

    @Test
    void rolledBackBranchReportsHiddenRowsOfAnEarlierBranch() throws Exception {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect()) {
            JdbcFixture.local(connection, local -> JdbcFixture.execute(local, "insert into note values ('new')"));
            assertThatThrownBy(() -> JdbcFixture.local(connection, local -> {
                        JdbcFixture.execute(local, "select * from note where text = 'new'");
                        throw new IllegalStateException("not found");
                    }))
                    .hasMessage("not found");

            assertThat(BranchScope.current().orElseThrow().failureHint())
                    .hasValueSatisfying(hint -> assertThat(hint)
                            .contains("branch 2 has used note, in which branch 1")
                            .contains("@Transactional"));
        } finally {
            binding.close();
        }
    }
}
