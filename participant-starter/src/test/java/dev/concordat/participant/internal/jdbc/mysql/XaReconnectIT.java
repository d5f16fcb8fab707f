package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.jdbc.Bench;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DuplicateKeyException;

/** Tests a driver that reconnects in a branch and replays its statements, XA START included. */
@Timeout(120)
class XaReconnectIT {

    private final MySqlServer server = MySqlServer.shared();
    private final Database database = MySqlDriver.MARIADB.of(server.createDatabase());
    private final XaBench bench = new XaBench(database, replaying(database), XaBench.OWNER, "i-1");

    private static Database replaying(Database plain) {
        String url = plain.url().replace("mariadb://", "mariadb:sequential://") + "&transactionReplay=true";
        return new Database(plain.name(), url, plain.user(), plain.password());
    }

    @BeforeEach
    void useOneConnection() {
        bench.pool.setMaximumPoolSize(1);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private void writeAndLoseTheSession() {
        bench.write("before");
        Long id = bench.jdbc.queryForObject("select connection_id()", Long.class);
        server.execute("kill " + id);
        await().atMost(Duration.ofMinutes(1)).until(() -> bench.plain
                .queryForList("select id from information_schema.processlist where id = ?", id)
                .isEmpty());
    }

    private void assertOnlyLaterWritesCommit() {
        bench.write("auto-commit");
        assertThat(bench.notes()).containsExactly("auto-commit");
        assertThat(bench.inDoubt()).isEmpty();
        assertThat(bench.send(Order.COMMIT, bench.prepare("before"))).isEqualTo(CommitResult.DONE);
    }

    @ParameterizedTest
    @EnumSource(PrepareMode.class)
    void replayAtAStatementRefusesTheBranch(PrepareMode mode) {
        assertThatThrownBy(() -> XaBench.call(
                        newKey("1"),
                        mode,
                        () -> bench.local.executeWithoutResult(status -> {
                            writeAndLoseTheSession();
                            bench.write("after");
                        })))
                .hasMessageContaining("another physical connection");

        assertOnlyLaterWritesCommit();
    }

    @Test
    void replayAtAFailingStatementLeavesNoTransaction() {
        assertThatThrownBy(() -> bench.branch(newKey("1"), () -> {
                    writeAndLoseTheSession();
                    bench.write("before");
                }))
                .isInstanceOf(DuplicateKeyException.class);

        assertOnlyLaterWritesCommit();
    }

    @Test
    void replayAtTheCommitRefusesTheBranch() {
        assertThatThrownBy(() -> bench.branch(newKey("1"), this::writeAndLoseTheSession))
                .hasMessageContaining("another physical connection");

        assertOnlyLaterWritesCommit();
    }

    @Test
    void replayAtTheRollbackLeavesNoTransaction() {
        assertThatThrownBy(() -> bench.branch(newKey("1"), () -> {
                    writeAndLoseTheSession();
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        assertOnlyLaterWritesCommit();
    }

    @Test
    void abortedConnectionDoesNotReconnect() {
        XaBench.call(newKey("1"), PrepareMode.ON_RETURN, () -> assertThatCode(() -> {
                    try (Connection connection = bench.dataSource.getConnection()) {
                        connection.setAutoCommit(false);
                        Bench.execute(connection, "insert into note (text) values ('before')");
                        connection.abort(Runnable::run);
                    }
                })
                .doesNotThrowAnyException());

        assertOnlyLaterWritesCommit();
    }
}
