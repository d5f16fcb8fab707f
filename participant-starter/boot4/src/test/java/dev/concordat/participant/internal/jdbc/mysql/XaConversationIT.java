package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;

/** Tests transactions that are held open between calls, with each driver. */
@ParameterizedClass
@EnumSource(MySqlDriver.class)
@Timeout(120)
@Tag("mysql")
class XaConversationIT {

    private static final Map<MySqlDriver, XaFixture> FIXTURES = new HashMap<>();

    private final XaFixture fixture;
    private final BranchKey key = newKey("1");

    XaConversationIT(MySqlDriver driver) {
        this.fixture = FIXTURES.computeIfAbsent(
                driver, any -> new XaFixture(driver.of(MySqlServer.shared().createDatabase())));
    }

    @AfterEach
    void clear() {
        fixture.clear();
    }

    @AfterAll
    static void close() {
        FIXTURES.values().forEach(XaFixture::close);
        FIXTURES.clear();
    }

    private void call(String branch, Runnable work) {
        Callee.hold(
                key.withBranch(new BranchId(branch)), () -> fixture.local.executeWithoutResult(status -> work.run()));
    }

    @Test
    void laterCallsSeeEarlierWritesAndAFailedCallIsUndone() {
        call("1", () -> fixture.write("a"));
        call(
                "2",
                () -> assertThat(fixture.jdbc.update("update note set n = 1 where text = 'a'"))
                        .isOne());
        assertThatThrownBy(() -> call("3", () -> {
                    fixture.write("undone");
                    fixture.write("a");
                }))
                .isInstanceOf(DuplicateKeyException.class);
        call("4", () -> fixture.write("b"));

        assertThat(fixture.send(Order.PREPARE, key)).isEqualTo(Vote.PREPARED);
        assertThat(fixture.notes()).isEmpty();
        assertThat(fixture.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("a", "b");
        assertThat(fixture.plain.queryForList("select kind from concordat_fence", String.class))
                .containsExactly("work");
    }

    @Test
    void anotherInstanceFindsTheHolderAndItsAbortPreventsThePrepare() {
        try (XaFixture other = new XaFixture(fixture.database, fixture.database, XaFixture.OWNER, "i-2")) {
            call("1", () -> fixture.write("a"));

            assertThat(other.resource.findRemoteHolder(key.transaction())).contains("i-1");
            assertThat(fixture.resource.findRemoteHolder(key.transaction())).isEmpty();
            assertThat(other.send(Order.ABORT, key)).isEqualTo(AbortResult.DONE);

            assertThat(fixture.send(Order.PREPARE, key)).isEqualTo(Vote.REFUSED);
            assertThat(other.resource.findRemoteHolder(key.transaction())).isEmpty();
            assertThat(fixture.inDoubt()).isEmpty();
        }
    }

    /** The transactions split many index pages of the fence, because long names leave room for few rows on each. */
    @Test
    void preparedBranchDoesNotBlockTheVoteOfAnotherServiceInTheSameSchema() {
        assumeFalse(MySqlServer.shared().isMariaDb(), "MariaDB releases gap locks when it prepares");
        try (XaFixture stock = service("stock");
                XaFixture ledger = service("ledger");
                XaFixture orders = service("orders")) {
            List<XaFixture> services = List.of(ledger, orders, stock);
            for (int i = 0; i < 300; i++) {
                BranchKey first = newKey("1");
                List<BranchKey> keys =
                        List.of(first, first.withBranch(new BranchId("2")), first.withBranch(new BranchId("3")));
                for (int s = 0; s < keys.size(); s++) {
                    hold(services.get(s), keys.get(s));
                }
                for (int s = 0; s < keys.size(); s++) {
                    assertThat(services.get(s).send(Order.PREPARE, keys.get(s)))
                            .as("vote in transaction %d", i)
                            .isEqualTo(Vote.PREPARED);
                }
                for (int s = 0; s < keys.size(); s++) {
                    assertThat(services.get(s).send(Order.COMMIT, keys.get(s))).isEqualTo(CommitResult.DONE);
                }
            }
        }
    }

    private XaFixture service(String name) {
        Gid.Owner owner = new Gid.Owner("concordat", new ParticipantName(name.repeat(10)));
        return new XaFixture(fixture.database, fixture.database, owner, name);
    }

    private static void hold(XaFixture service, BranchKey branch) {
        Callee.hold(
                branch,
                () -> service.local.executeWithoutResult(
                        status -> service.write(branch.transaction() + "/" + branch.branch())));
    }

    @Test
    void abortCancelsARunningStatementAndReleasesTheLocks() {
        call("1", () -> fixture.write("a"));
        CompletableFuture<Void> slow = CompletableFuture.runAsync(
                () -> call("2", () -> fixture.jdbc.queryForList("select sleep(100) from note")));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> fixture.plain
                        .queryForList("show processlist")
                        .toString()
                        .contains("sleep(100)"));

        assertThat(fixture.send(Order.ABORT, key)).isEqualTo(AbortResult.DONE);

        assertThat(slow)
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableOfType(ExecutionException.class)
                .withStackTraceContaining("cannot continue: it is aborted");
        assertThat(fixture.send(Order.COMMIT, fixture.prepare("a"))).isEqualTo(CommitResult.DONE);
    }

    @Test
    void statementAfterAnAbortFailsWithTheReasonInItsStackTrace() {
        assertThatThrownBy(() -> call("1", () -> {
                    fixture.write("a");
                    assertThat(fixture.send(Order.ABORT, key)).isEqualTo(AbortResult.DONE);
                    fixture.jdbc.update("insert into note (text) values (?)", "b");
                }))
                .isInstanceOf(DataAccessException.class)
                .hasStackTraceContaining(key.transaction() + ": the local transaction that branch 1 holds open");
    }
}
