package dev.concordat.verification.benchmark.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.support.KeepAliveConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Measures the latency of unrelated commits at three coordinators, in alternating slices without waiters and with 1,024
 * requests that each wait for a held lock of their own and for one shared free lock.
 */
class LockQueueBenchmark {

    private static final int WAITERS = 1_024;
    private static final String COMMIT =
            "{\"branches\":[{\"branch\":\"1\",\"participant\":\"p\",\"vote\":\"read-only\"}]}";

    private final Settings settings = Settings.ofSystem("1", 3, 10, 30);

    @Test
    void commitsAlongsideAFullQueue() throws IOException {
        try (Coordinators cluster = new Coordinators(3);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            int port = cluster.leaderPort();
            IntStream.range(0, WAITERS).forEach(i -> assertThat(lock(port, "\"customer:" + i + "\""))
                    .isEqualTo(200));
            var unused = commitUntil(port, CompletableFuture.allOf(after(settings.warmUp()), queue(port, threads)));
            List<Long> idle = new ArrayList<>();
            List<Long> queued = new ArrayList<>();
            for (int round = 0; round < settings.rounds(); round++) {
                idle.addAll(commitUntil(port, after(settings.slice())));
                queued.addAll(commitUntil(port, queue(port, threads)));
            }
            Report report = new Report("lock-queue");
            report.add("| waiters | commits | p50 ms | p99 ms | max ms |\n|---|---|---|---|---|");
            report.add(row(0, idle));
            report.add(row(WAITERS, queued));
        }
    }

    /** Sends all requests at once, and completes when the last has timed out. */
    private CompletableFuture<Void> queue(int port, Executor threads) {
        return CompletableFuture.allOf(IntStream.range(0, WAITERS)
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> assertThat(lock(port, "\"customer:" + i + "\",\"merchant\""))
                                .isEqualTo(409),
                        threads))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<Boolean> after(Duration time) {
        return new CompletableFuture<Boolean>().completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static List<Long> commitUntil(int port, CompletableFuture<?> end) throws IOException {
        List<Long> nanos = new ArrayList<>();
        try (KeepAliveConnection connection = new KeepAliveConnection(port)) {
            while (!end.isDone()) {
                long start = System.nanoTime();
                assertThat(connection.post(newTransaction() + "/commit", COMMIT))
                        .isEqualTo(200);
                nanos.add(System.nanoTime() - start);
            }
        }
        end.join();
        return nanos;
    }

    private int lock(int port, String names) {
        try (KeepAliveConnection connection = new KeepAliveConnection(port)) {
            return connection.send(
                    "PUT",
                    newTransaction() + "/locks",
                    "application/json",
                    "{\"names\":[%s],\"timeout\":\"1h\",\"wait\":\"%s\"}".formatted(names, settings.slice()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String newTransaction() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return "/v1/transactions/" + TransactionId.of(System.currentTimeMillis(), random);
    }

    private static String row(int waiters, List<Long> nanos) {
        double[] millis =
                nanos.stream().mapToDouble(time -> time / 1e6).sorted().toArray();
        return String.format(
                Locale.ROOT,
                "| %,d | %,d | %.1f | %.1f | %.0f |",
                waiters,
                millis.length,
                millis[millis.length / 2],
                millis[millis.length * 99 / 100],
                millis[millis.length - 1]);
    }
}
