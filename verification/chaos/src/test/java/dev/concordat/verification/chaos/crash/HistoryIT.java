package dev.concordat.verification.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.chaos.oracle.Availability;
import dev.concordat.verification.chaos.oracle.BankCheck;
import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.oracle.DirectLoad;
import dev.concordat.verification.chaos.oracle.History;
import dev.concordat.verification.chaos.oracle.HistoryCheck;
import dev.concordat.verification.chaos.oracle.HistoryFiles;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.chaos.oracle.StubParticipant;
import dev.concordat.verification.chaos.oracle.TransferLoad;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs concurrent clients while one leader is paused and another is killed. Their history must be linearizable, and the
 * balances must match it.
 */
@Tag("campaign")
@Tag("crash")
class HistoryIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final long SEED = 20_261_121;
    private static final int CLIENTS = 4;
    private static final int ENOUGH = 5 * CLIENTS;

    /** Lives as long as this JVM, because a transaction that a client abandons is delivered to it at the deadline. */
    private static final StubParticipant STUB = new StubParticipant("127.0.0.1");

    private final CrashFixture crashFixture = SharedCrashFixture.get();

    @Test
    void concurrentHistoryIsLinearizableAndMatchesBalances() throws IOException {
        Path directory = Files.createDirectories(crashFixture.stack().logs().resolve("history"));
        try (History history = new History(directory.resolve("calls.jsonl"))) {
            CoordinatorClient coordinators = crashFixture.coordinators(history);
            TransferLoad transfers =
                    new TransferLoad(crashFixture.stack().transfer().url(), history, new Availability());
            DirectLoad direct = new DirectLoad(coordinators, STUB, new Availability());
            var before = crashFixture.ledgers().balances();

            AtomicBoolean more = new AtomicBoolean(true);
            CompletableFuture<Void> asking = CompletableFuture.allOf(
                    ScenarioSteps.async(() -> run(() -> direct.run(CLIENTS, SEED, more::get))),
                    ScenarioSteps.async(() -> run(() -> transfers.run(CLIENTS, SEED, more::get))));
            try {
                Sleep.millis(1_000);
                disturb();
                // A busy machine has done little by now, and a short history proves nothing.
                await().atMost(LIMIT)
                        .until(() -> transfers.acknowledged().size() > ENOUGH
                                && history.all().size() > ENOUGH);
            } finally {
                more.set(false);
            }
            asking.join();
            crashFixture.heal();

            List<String> violations = new ArrayList<>();
            transfers.settle(LIMIT).forEach(key -> violations.add("no final answer to the transfer " + key));
            violations.addAll(crashFixture.verifier().verifyLedgers());
            violations.addAll(crashFixture.verifier().audit());
            violations.addAll(BankCheck.of(
                    before, transfers.transfers(), crashFixture.ledgers().balances()));
            violations.addAll(STUB.branches().contradictions());
            history.all()
                    .forEach((transaction, seen) ->
                            HistoryCheck.of(seen).forEach(violation -> violations.add(transaction + ": " + violation)));
            HistoryFiles.writeApi(directory, history);

            assertThat(violations).isEmpty();
            assertThat(history.all()).hasSizeGreaterThan(ENOUGH);
        }
    }

    private void disturb() {
        JavaProcess stopped = crashFixture.leader();
        CrashFixture.signal("STOP", stopped);
        await().atMost(LIMIT).until(() -> crashFixture.isLedByAnotherThan(stopped));
        Sleep.millis(1_000);
        CrashFixture.signal("CONT", stopped);
        Sleep.millis(2_000);

        JavaProcess killed = crashFixture.leader();
        killed.kill();
        await().atMost(LIMIT).until(() -> crashFixture.isLedByAnotherThan(killed));
        Sleep.millis(2_000);
    }

    private static Void run(Runnable clients) {
        clients.run();
        return null;
    }
}
