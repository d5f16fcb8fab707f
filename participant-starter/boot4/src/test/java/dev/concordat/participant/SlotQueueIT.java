package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a service with no free slot and more waiting callers than web server threads. The only requests that can free
 * slots arrive at the same web server, and must still get a thread.
 */
@Tag("slow")
class SlotQueueIT {

    private static final int THREADS = 8;
    private static final int CALLERS = 2 * THREADS;

    /** First branches of transactions get three of the four slots. */
    private static final int SLOTS = 4;

    private static final int USED = 3;

    @Test
    void phaseTwoIsServedWhileCallsWaitForSlots() throws Exception {
        try (LocalPostgres server = LocalPostgres.start();
                StubCoordinator coordinator = new StubCoordinator()) {
            try (Connection connection = server.admin().connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("alter system set max_prepared_transactions = " + SLOTS);
            }
            server.stop();
            server.restart();
            Database database = server.createDatabase();
            try (RunningNotes bank = RunningNotes.start(
                    database,
                    "bank",
                    coordinator,
                    "server.tomcat.threads.max=" + THREADS,
                    "concordat.participant.slot-reserve=0",
                    "concordat.participant.slot-wait=1m",
                    "concordat.recovery.interval=1h",
                    "concordat.recovery.timeout-when-short=1h")) {
                for (int i = 0; i < USED; i++) {
                    assertThat(write(bank, i).join()).isEqualTo(200);
                }
                List<CompletableFuture<Integer>> callers = new ArrayList<>();
                IntStream.range(USED, USED + CALLERS).forEach(i -> callers.add(write(bank, i)));
                int waiting = THREADS / 4;
                await().atMost(Duration.ofSeconds(30)).until(() -> done(callers) == CALLERS - waiting);
                assertThat(callers.stream().filter(CompletableFuture::isDone).map(CompletableFuture::join))
                        .containsOnly(503);

                for (int i = 0; i < waiting; i++) {
                    assertThat(bank.client().order("commit", transaction(i), "1"))
                            .contains("\"done\"");
                }

                assertThat(callers.stream().map(CompletableFuture::join).filter(status -> status == 200))
                        .hasSize(waiting);
            }
        }
    }

    private static long done(List<CompletableFuture<Integer>> callers) {
        return callers.stream().filter(CompletableFuture::isDone).count();
    }

    private static String transaction(int number) {
        return TransactionId.of(1_700_000_000_000L + number, new byte[TransactionId.RANDOM_BYTES])
                .value();
    }

    private CompletableFuture<Integer> write(RunningNotes bank, int number) {
        return bank.client()
                .callAsync(
                        "/write/n" + number,
                        "\"" + transaction(number) + "\";timeout=90000;rules=single-transaction;branch=\"1\"")
                .thenApply(HttpResponse::statusCode);
    }
}
