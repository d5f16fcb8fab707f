package dev.concordat.coordinator.rest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.web.overload.ThrottleSchedule;
import dev.concordat.verification.support.KeepAliveConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an overloaded node rejects requests quickly, before any decision, and closes no connection. */
@SequentialApplicationTests
@Tag("slow")
class OverloadTest {

    private static final String BEGIN = "{\"timeout\":\"PT10S\"}";

    @Test
    void rejectedClientKeepsItsConnectionAndIsServedLater(@TempDir Path directory) throws IOException {
        try (RunningNode node = RunningNode.start(directory);
                KeepAliveConnection connection = new KeepAliveConnection(node.port())) {
            assertThat(connection.post("/v1/transactions", BEGIN)).isEqualTo(201);
            int entered = fill(node.admissionLimiter());

            assertThat(connection.post("/v1/transactions", BEGIN)).isEqualTo(503);
            assertThat(connection.post("/v1/transactions/" + node.newId() + "/commit", BEGIN))
                    .isEqualTo(503);
            RunningNode.Response refusal = node.post("/v1/transactions", BEGIN);
            assertThat(refusal.slug()).isEqualTo("overloaded");
            assertThat(refusal.text("detail")).contains("before anything was decided");
            assertThat(refusal.response().headers().firstValue("Retry-After"))
                    .get()
                    .isIn("1", "2");
            assertThat(refusal.response().headers().firstValue("Connection")).isEmpty();
            assertThat(connection.post("/v1/transactions/" + node.newId() + "/abort", "{}"))
                    .as("what ends earlier work gets in")
                    .isEqualTo(200);

            for (int i = 0; i < entered; i++) {
                node.admissionLimiter().release(1);
            }
            assertThat(connection.post("/v1/transactions", BEGIN)).isEqualTo(201);
            assertThat(connection.opened()).as("connections").isEqualTo(1);
        }
    }

    /** Unthrottled, these clients make thousands of calls per second, even on a slow machine. */
    @Test
    void throttlesClientsThatIgnoreRetryAfter(@TempDir Path directory) throws Exception {
        try (RunningNode node = RunningNode.start(directory);
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            fill(node.admissionLimiter());
            long begin = System.nanoTime();
            List<Future<Integer>> refusals = IntStream.range(0, 100)
                    .mapToObj(caller ->
                            callers.submit(() -> refusals(node.port(), begin + 3_000_000_000L, caller % 2 == 0)))
                    .toList();
            int all = 0;
            for (Future<Integer> each : refusals) {
                all += each.get();
            }

            double seconds = (System.nanoTime() - begin) / 1e9;
            assertThat(all).isGreaterThan(100).isLessThan((int) (2 * ThrottleSchedule.PER_SECOND * (1 + seconds)));
        }
    }

    /** For example, a process that is suspended between headers and body, with its connection open. */
    @Test
    void stalledRequestHoldsNoPermit(@TempDir Path directory) throws IOException {
        String head = "POST /v1/commits HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n";
        try (RunningNode node = RunningNode.start(directory);
                Socket one = new Socket(InetAddress.getLoopbackAddress(), node.port());
                Socket other = new Socket(InetAddress.getLoopbackAddress(), node.port());
                KeepAliveConnection connection = new KeepAliveConnection(node.port())) {
            one.getOutputStream().write((head + "Transfer-Encoding: chunked\r\n\r\n").getBytes(US_ASCII));
            other.getOutputStream().write((head + "Content-Length: 65000\r\n\r\n{").getBytes(US_ASCII));

            // Wait until both requests have certainly been read. No permit may be missing at any time.
            Awaitility.await().during(Duration.ofMillis(500)).until(() -> {
                int entered = fill(node.admissionLimiter());
                node.admissionLimiter().release(entered);
                return entered == 2 * AdmissionLimiter.MAX_PERMITS_PER_REQUEST;
            });
            assertThat(connection.post("/v1/transactions", BEGIN)).isEqualTo(201);
        }
    }

    /** Clients in other languages may request votes in a grouped commit. */
    @Test
    void groupWaitingForVotesHoldsNoPermit(@TempDir Path directory) throws Exception {
        CountDownLatch requested = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        Supplier<String> slow = () -> {
            requested.countDown();
            try {
                return done.await(1, TimeUnit.MINUTES) ? "refused" : "too late";
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        };
        try (FixedResultParticipant bank = new FixedResultParticipant(slow, "");
                RunningNode node = RunningNode.start(directory)) {
            String id = node.post("/v1/transactions", "{}").text("transaction");
            String branch = "{\"branch\":\"1\",\"participant\":\"bank\",\"callback\":\"" + bank.url() + "\"}";
            assertThat(node.post("/v1/transactions/" + id + "/branches", branch).status())
                    .isEqualTo(201);
            String commits = "{\"commits\":[{\"transaction\":\"" + id + "\",\"branches\":[]}]"
                    + " ".repeat(AdmissionLimiter.MAX_PERMITS_PER_REQUEST * 1_024) + "}";
            CompletableFuture<Integer> group = CompletableFuture.supplyAsync(
                    () -> node.post("/v1/commits", commits).status());
            assertThat(requested.await(1, TimeUnit.MINUTES)).isTrue();

            Awaitility.await().until(() -> {
                int entered = fill(node.admissionLimiter());
                node.admissionLimiter().release(entered);
                return entered == 2 * AdmissionLimiter.MAX_PERMITS_PER_REQUEST;
            });
            done.countDown();

            assertThat(group.get(1, TimeUnit.MINUTES)).isEqualTo(200);
        }
    }

    private static int refusals(int port, long end, boolean overNewConnections) throws IOException {
        int refused = 0;
        try (KeepAliveConnection connection = new KeepAliveConnection(port)) {
            while (System.nanoTime() < end) {
                assertThat(connection.post("/v1/transactions", BEGIN)).isEqualTo(503);
                refused++;
                if (overNewConnections) {
                    connection.disconnect();
                }
            }
        }
        return refused;
    }

    private static int fill(AdmissionLimiter limiter) {
        int entered = 0;
        while (limiter.tryAcquire(1)) {
            entered++;
        }
        return entered;
    }
}
