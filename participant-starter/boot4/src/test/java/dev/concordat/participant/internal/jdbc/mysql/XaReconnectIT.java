package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DuplicateKeyException;

/** Tests a driver that reconnects in a branch and replays its statements, XA START included. */
@Timeout(120)
@Tag("mysql")
class XaReconnectIT {

    private final MySqlServer server = MySqlServer.shared();
    private final Database database = MySqlDriver.MARIADB.of(server.createDatabase());
    private final XaFixture fixture = new XaFixture(database, replaying(database), XaFixture.OWNER, "i-1");

    private static Database replaying(Database plain) {
        String url = plain.url().replace("mariadb://", "mariadb:sequential://") + "&transactionReplay=true";
        return new Database(plain.name(), url, plain.user(), plain.password());
    }

    @BeforeEach
    void useOneConnection() {
        fixture.pool.setMaximumPoolSize(1);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void writeAndLoseTheSession() {
        fixture.write("before");
        Long id = fixture.jdbc.queryForObject("select connection_id()", Long.class);
        server.execute("kill " + id);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> fixture.plain
                        .queryForList("select id from information_schema.processlist where id = ?", id)
                        .isEmpty());
    }

    private void assertOnlyLaterWritesCommit() {
        fixture.write("auto-commit");
        assertThat(fixture.notes()).containsExactly("auto-commit");
        assertThat(fixture.inDoubt()).isEmpty();
        assertThat(fixture.send(Order.COMMIT, fixture.prepare("before"))).isEqualTo(CommitResult.DONE);
    }

    @ParameterizedTest
    @EnumSource(PrepareMode.class)
    void replayAtAStatementRefusesTheBranch(PrepareMode mode) {
        assertThatThrownBy(() -> Callee.call(
                        newKey("1"),
                        TestRules.of(mode),
                        () -> fixture.local.executeWithoutResult(status -> {
                            writeAndLoseTheSession();
                            fixture.write("after");
                        })))
                .hasMessageContaining("another physical connection");

        assertOnlyLaterWritesCommit();
    }

    @Test
    void replayAtAFailingStatementLeavesNoTransaction() {
        assertThatThrownBy(() -> fixture.branch(newKey("1"), () -> {
                    writeAndLoseTheSession();
                    fixture.write("before");
                }))
                .isInstanceOf(DuplicateKeyException.class);

        assertOnlyLaterWritesCommit();
    }

    @Test
    void replayAtTheCommitRefusesTheBranch() {
        assertThatThrownBy(() -> fixture.branch(newKey("1"), this::writeAndLoseTheSession))
                .hasMessageContaining("another physical connection");

        assertOnlyLaterWritesCommit();
    }

    @Test
    void replayAtTheRollbackLeavesNoTransaction() {
        assertThatThrownBy(() -> fixture.branch(newKey("1"), () -> {
                    writeAndLoseTheSession();
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        assertOnlyLaterWritesCommit();
    }

    @Test
    void abortedConnectionDoesNotReconnect() {
        Callee.prepareEarly(
                newKey("1"),
                () -> assertThatCode(() -> {
                            try (Connection connection = fixture.dataSource.getConnection()) {
                                connection.setAutoCommit(false);
                                JdbcFixture.execute(connection, "insert into note (text) values ('before')");
                                connection.abort(Runnable::run);
                            }
                        })
                        .doesNotThrowAnyException());

        assertOnlyLaterWritesCommit();
    }
}
