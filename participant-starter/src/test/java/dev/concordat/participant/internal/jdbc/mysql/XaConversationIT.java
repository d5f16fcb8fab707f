package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DuplicateKeyException;

/** Tests transactions that are held open between calls, with each driver. */
@ParameterizedClass
@EnumSource(MySqlDriver.class)
@Timeout(120)
class XaConversationIT {

    private static final Map<MySqlDriver, XaBench> BENCHES = new HashMap<>();

    private final XaBench bench;
    private final BranchKey key = newKey("1");

    XaConversationIT(MySqlDriver driver) {
        this.bench = BENCHES.computeIfAbsent(
                driver, any -> new XaBench(driver.of(MySqlServer.shared().createDatabase())));
    }

    @AfterEach
    void clear() {
        bench.clear();
    }

    @AfterAll
    static void close() {
        BENCHES.values().forEach(XaBench::close);
        BENCHES.clear();
    }

    private void call(String branch, Runnable work) {
        XaBench.call(
                key.withBranch(new BranchId(branch)),
                PrepareMode.ON_REQUEST,
                () -> bench.local.executeWithoutResult(status -> work.run()));
    }

    @Test
    void laterCallsSeeEarlierWritesAndAFailedCallIsUndone() {
        call("1", () -> bench.write("a"));
        call("2", () -> assertThat(bench.jdbc.update("update note set n = 1 where text = 'a'"))
                .isOne());
        assertThatThrownBy(() -> call("3", () -> {
                    bench.write("undone");
                    bench.write("a");
                }))
                .isInstanceOf(DuplicateKeyException.class);
        call("4", () -> bench.write("b"));

        assertThat(bench.send(Order.PREPARE, key)).isEqualTo(Vote.PREPARED);
        assertThat(bench.notes()).isEmpty();
        assertThat(bench.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        assertThat(bench.notes()).containsExactly("a", "b");
        assertThat(bench.plain.queryForList("select kind from concordat_fence", String.class))
                .containsExactly("work");
    }

    @Test
    void anotherInstanceFindsTheHolderAndItsAbortPreventsThePrepare() {
        try (XaBench other = new XaBench(bench.database, bench.database, XaBench.OWNER, "i-2")) {
            call("1", () -> bench.write("a"));

            assertThat(other.resource.holderElsewhere(key.transaction())).contains("i-1");
            assertThat(bench.resource.holderElsewhere(key.transaction())).isEmpty();
            assertThat(other.send(Order.ABORT, key)).isEqualTo(AbortResult.DONE);

            assertThat(bench.send(Order.PREPARE, key)).isEqualTo(Vote.REFUSED);
            assertThat(other.resource.holderElsewhere(key.transaction())).isEmpty();
            assertThat(bench.inDoubt()).isEmpty();
        }
    }

    @Test
    void abortCancelsARunningStatementAndReleasesTheLocks() {
        call("1", () -> bench.write("a"));
        CompletableFuture<Void> slow = CompletableFuture.runAsync(
                () -> call("2", () -> bench.jdbc.queryForList("select sleep(100) from note")));
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        bench.plain.queryForList("show processlist").toString().contains("sleep(100)"));

        assertThat(bench.send(Order.ABORT, key)).isEqualTo(AbortResult.DONE);

        assertThat(slow).failsWithin(Duration.ofSeconds(60)).withThrowableOfType(ExecutionException.class);
        assertThat(bench.send(Order.COMMIT, bench.prepare("a"))).isEqualTo(CommitResult.DONE);
    }
}
