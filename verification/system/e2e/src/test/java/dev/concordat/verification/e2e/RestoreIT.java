package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a coordinator can be restored from a backup after all were lost, while the services stay under load. */
@Tag("campaign")
class RestoreIT {

    private static final int CLIENTS = 4;
    /** The load avoids accounts with higher numbers, so that no lost transaction locks them. */
    private static final int BUSY_ACCOUNTS = 90;

    private static final Duration START = Duration.ofMinutes(3);
    /** The part of the {@code lost-until} window that should remain when the restored node first responds. */
    private static final Duration REST = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    private final JsonClient http = new JsonClient();
    private final AtomicBoolean finished = new AtomicBoolean();
    private final AtomicInteger number = new AtomicInteger();

    @Test
    void transfersResumeAfterRestoreAndNewOnesDoNotStayPrepared() throws IOException {
        Path repository = Path.of(System.getProperty("test.repository", "../../.."));
        // The services must not stop beginning transactions merely because max-silence has passed.
        List<String> longTimeout = List.of("--concordat.participant.max-silence=10m");
        StackPlan plan = new StackPlan(
                repository,
                Path.of("target/e2e-logs/restore"),
                StackPorts.free(1),
                Map.of("bank-a", longTimeout, "bank-b", longTimeout, "transfer", longTimeout));
        try (Stack stack = Stack.prepare(plan);
                ProcessReaper leash = ProcessReaper.start(Files.createDirectory(directory.resolve("restored")))) {
            Instant begun = Instant.now();
            stack.startCoordinators();
            Duration start = Duration.between(begun, Instant.now());
            stack.startServices();
            try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < CLIENTS; i++) {
                    clients.execute(() -> load(stack));
                }
                try {
                    await().atMost(START).until(() -> number.get() > 10 * CLIENTS);
                    Path backup = backup(stack);
                    stack.coordinators().getFirst().kill();
                    restored(stack, plan, backup, leash, start.multipliedBy(3).plus(REST));
                } finally {
                    finished.set(true);
                }
            }
        }
    }

    private void restored(Stack stack, StackPlan plan, Path backup, ProcessReaper leash, Duration window) {
        Instant lostUntil = Instant.now().plus(window);
        StackPlan repeated = new StackPlan(
                plan.repository(),
                plan.logs(),
                plan.ports(),
                Map.of(
                        "n1",
                        List.of(
                                "--concordat.restore.from=" + backup,
                                "--concordat.restore.lost-until=" + lostUntil,
                                "--concordat.raft.generation=2")));
        JavaProcess node = new JavaProcess(
                new Commands(repeated, directory.resolve("restored")).coordinator(0),
                plan.logs().resolve("restored.log"),
                leash);
        node.start();
        await().atMost(START)
                .until(() -> http.get(node.url().resolve("/v1/cluster")).status() == 200);
        Instant back = Instant.now();
        assertThat(back).as("the machine is too slow for this window").isBefore(lostUntil);
        node.awaitReady();
        assertThat(Instant.now()).isAfter(lostUntil);

        await().atMost(Sample.LIMIT)
                .untilAsserted(() -> assertThat(transfer(stack, 95, 96, "after-" + number.getAndIncrement()))
                        .isEqualTo(201));
        finished.set(true);
        await().atMost(Sample.LIMIT)
                .untilAsserted(() -> assertThat(stack.ledgers().prepared())
                        .noneMatch(gid -> transaction(gid).createdAt().isAfter(back)));
        assertLostTransactionsListed(stack, back);
    }

    /**
     * Checks that the command lists each lost transaction with the SQL that completes it. Some always exist, because
     * transactions began while no coordinator could decide.
     */
    private static void assertLostTransactionsListed(Stack stack, Instant back) {
        // The clients' last transfers may still be running.
        List<String> prepared = stack.ledgers().prepared().stream()
                .filter(gid -> !transaction(gid).createdAt().isAfter(back))
                .toList();
        var lost = AuditCommand.of(stack).lost("concordat");

        assertThat(prepared).isNotEmpty();
        assertThat(lost.code()).as(lost.out() + lost.err()).isEqualTo(4);
        assertThat(prepared)
                .allSatisfy(gid ->
                        assertThat(lost.out()).contains(" PREPARED '" + gid.substring(gid.indexOf(' ') + 1) + "';"));
    }

    /** Extracts the transaction id from a gid that is prefixed with the database name. */
    private static TransactionId transaction(String gid) {
        return new TransactionId(gid.split(":", -1)[3]);
    }

    private void load(Stack stack) {
        while (!finished.get()) {
            int next = number.getAndIncrement();
            transfer(stack, 1 + next % BUSY_ACCOUNTS, 1 + (next + 1) % BUSY_ACCOUNTS, "load-" + next);
        }
    }

    private int transfer(Stack stack, int from, int to, String key) {
        return http.post(
                        stack.transfer().url().resolve("/transfers"),
                        "{\"from\":\"bank-a/%d\",\"to\":\"bank-b/%d\",\"amount\":\"0.01\"}".formatted(from, to),
                        Map.of("Idempotency-Key", key))
                .status();
    }

    private Path backup(Stack stack) throws IOException {
        Path file = directory.resolve("backup");
        try (InputStream from = stack.coordinators()
                .getFirst()
                .url()
                .resolve("/v1/cluster/backup")
                .toURL()
                .openStream()) {
            Files.copy(from, file);
        }
        return file;
    }
}
