package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.sample.driver.EffectAudit;
import dev.concordat.sample.driver.Load;
import dev.concordat.sample.driver.TotalReads;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Runs the sample with bank-a on PostgreSQL, and bank-b and the transfer service on MariaDB, with fees and events. */
@Tag("campaign")
@NeedsLocalMySql
class MixedDatabasesIT {

    private static final int TRANSFERS = 120;

    private static Stack stack;

    private final JsonClient http = new JsonClient();

    @BeforeAll
    static void start() {
        Path repository = Path.of(System.getProperty("test.repository", "../../.."));
        StackPlan plan =
                new StackPlan(repository, Path.of("target/mixed-logs"), StackPorts.free(1), EffectAudit.ENABLED);
        stack = Stack.prepare(plan, Set.of("bank-b", "transfer"));
        stack.startCoordinators();
        stack.startServices();
    }

    @AfterAll
    static void stop() {
        stack.close();
    }

    @Test
    void idempotencyKeysAreComparedExactly() {
        JsonClient.Response first = transfer("key", "0.01");

        assertThat(first.status()).as(first.text()).isEqualTo(201);
        assertThat(transfer("key", "0.01").text()).isEqualTo(first.text());
        assertThat(transfer("key", "0.02").slug()).isEqualTo("idempotency-key-reused");
        assertThat(transfer("KEY", "0.02").status()).isEqualTo(201);
        assertThat(http.get(stack.bankB().url().resolve("/accounts/1"))
                        .json()
                        .path("balance")
                        .asString())
                .isEqualTo("%d.%02d"
                        .formatted(
                                stack.ledgers().balance(1, 1) / 100,
                                stack.ledgers().balance(1, 1) % 100));
    }

    @Test
    void transfersStayAtomicWhenServicesAreKilled() {
        Set<String> before = stack.ledgers().recorded();
        Load load = new Load(stack.transfer().url(), 1);
        CompletableFuture<Void> clients = CompletableFuture.runAsync(
                () -> load.run(TRANSFERS, 8), task -> Thread.ofPlatform().start(task));

        TotalReads reads = TotalReads.consistent(stack.transfer().url());
        long deadline = System.nanoTime() + Sample.LIMIT.multipliedBy(3).toNanos();
        CompletableFuture<Void> readers = reads.start(
                2,
                Duration.ofMillis(50),
                () -> !clients.isDone() || (reads.succeeded() < 10 && System.nanoTime() < deadline));
        await().atMost(Sample.LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> load.counts().settled() >= TRANSFERS / 3);
        assertThat(audit().path("conserved").asBoolean())
                .as("an audit under load")
                .isTrue();
        List<JavaProcess> victims = List.of(stack.bankB(), stack.transfer());
        victims.forEach(JavaProcess::kill);
        victims.forEach(JavaProcess::start);
        victims.forEach(JavaProcess::awaitReady);
        clients.join();
        readers.join();
        assertThat(reads.wrong()).as("%s", reads).isZero();
        assertThat(reads.succeeded()).as("%s", reads).isGreaterThanOrEqualTo(10);

        await().atMost(Sample.LIMIT)
                .untilAsserted(
                        () -> assertThat(stack.ledgers().audit().violations()).isEmpty());
        assertThat(load.counts().unsettled()).isEmpty();
        assertThat(load.counts().refused()).isPositive();
        Set<String> recorded = stack.ledgers().recorded();
        assertThat(recorded.stream().filter(id -> !before.contains(id)))
                .containsExactlyInAnyOrderElementsOf(load.counts().acknowledged());
        await().atMost(Sample.LIMIT).ignoreException(UncheckedIOException.class).untilAsserted(() -> {
            JsonNode audit = audit();
            assertThat(audit.path("conserved").asBoolean()).isTrue();
            assertThat(audit.path("prepared").asInt()).isZero();
            assertThat(audit.path("transfers").asInt()).isEqualTo(recorded.size());
            assertThat(EffectAudit.of(stack.transfer().url())).isEqualTo(EffectAudit.expectedAfter(recorded.size()));
        });
    }

    private JsonNode audit() {
        return http.get(stack.transfer().url().resolve("/audit")).json();
    }

    private JsonClient.Response transfer(String key, String amount) {
        String body = "{\"from\":\"bank-a/1\",\"to\":\"bank-b/1\",\"amount\":\"%s\"}".formatted(amount);
        return http.post(stack.transfer().url().resolve("/transfers"), body, Map.of("Idempotency-Key", key));
    }
}
