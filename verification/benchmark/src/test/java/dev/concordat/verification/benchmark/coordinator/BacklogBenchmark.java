package dev.concordat.verification.benchmark.coordinator;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.KeepAliveConnection;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.Profile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Restarts a node with a 256 MB heap and {@code -Dbenchmark.undelivered} transactions whose participant is down. The node then accepts or rejects more for {@code -Dbenchmark.load} seconds, and delivers them when the participant returns. */
class BacklogBenchmark {

    private static final int CLIENTS = 32;
    private static final int STARTS = 5;
    private static final String UNFINISHED = "concordat_transactions_unfinished";
    private static final String BODY = "{\"await\":\"decision\",\"branches\":["
            + "{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\"},"
            + "{\"branch\":\"2\",\"participant\":\"bank\",\"vote\":\"prepared\"}]}";
    private static final JsonMapper MAPPER = new JsonMapper();

    private final AtomicLong accepted = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong connections = new AtomicLong();
    private final AtomicLong lastAccepted = new AtomicLong();
    private final AtomicLong longestStall = new AtomicLong();
    private final Map<String, Integer> delivered = new ConcurrentHashMap<>();
    private final AtomicLong deliveries = new AtomicLong();

    @Test
    void measuresASmallHeapWhileTheParticipantIsDown(@TempDir Path directory) throws Exception {
        int bank = Ports.free();

        startEmpty(directory);
        Path data = FilledLog.of(directory, Integer.getInteger("benchmark.undelivered", 100_000), "bank", bank);
        try (SmallNode node = restart(data)) {
            print(node);
            load(node, Integer.getInteger("benchmark.load", 30));
            print(node);
            assertThat(node.handle().isAlive()).isTrue();
            drain(node, bank);
            refused.set(0);
            load(node, 10);
            print(node);
            assertThat(node.output()).doesNotContain("OutOfMemoryError");
        }
    }

    /** Takes the median of five starts, because a single start may be an outlier. */
    private void startEmpty(Path directory) throws IOException {
        List<CpuUsage> starts = new ArrayList<>();
        for (int i = 0; i < STARTS; i++) {
            try (SmallNode node = SmallNode.start(directory.resolve("empty" + i))) {
                starts.add(CpuUsage.of(node.handle()));
            }
        }

        starts.sort(Comparator.comparing(CpuUsage::cpu));
        CpuUsage middle = starts.get(STARTS / 2);
        System.out.println(Profile.ofStartup("a start with an empty directory", middle));
    }

    private SmallNode restart(Path data) throws IOException {
        long begin = System.nanoTime();
        SmallNode node = SmallNode.start(data);
        long millis = millisSince(begin);
        System.out.println(
                Profile.ofStartup("ready after " + millis + " ms, with a backlog", CpuUsage.of(node.handle())));
        return node;
    }

    private void load(SmallNode node, int seconds) throws InterruptedException {
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        lastAccepted.set(System.nanoTime());
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(Thread.ofVirtual().start(() -> commitUntil(node.port(), end)));
        }
        for (int second = 10; second <= seconds; second += 10) {
            // The load is measured over this interval.
            Thread.sleep(10_000);
            System.out.printf(
                    "%d s: accepted %,d, refused %,d, failed %d, longest stall %d ms, connections %d%n",
                    second, accepted.get(), refused.get(), failed.get(), longestStall.get(), connections.get());
        }
        for (Thread client : clients) {
            client.join();
        }
    }

    private void commitUntil(int port, long end) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        try (KeepAliveConnection connection = new KeepAliveConnection(port)) {
            while (System.nanoTime() < end) {
                ThreadLocalRandom.current().nextBytes(random);
                String id = TransactionId.of(System.currentTimeMillis(), random).value();
                int before = connection.opened();
                try {
                    count(connection.post("/v1/transactions/" + id + "/commit", BODY));
                } catch (IOException e) {
                    failed.incrementAndGet();
                }
                connections.addAndGet(connection.opened() - before);
            }
        } catch (IOException | InterruptedException e) {
            failed.incrementAndGet();
        }
    }

    private void count(int status) throws InterruptedException {
        if (status == 200) {
            long now = System.nanoTime();
            long since = NANOSECONDS.toMillis(now - lastAccepted.getAndSet(now));
            accepted.incrementAndGet();
            if (refused.get() == 0) {
                longestStall.accumulateAndGet(since, Math::max);
            }
        } else {
            refused.incrementAndGet();
            // A rejected client backs off.
            Thread.sleep(100);
        }
    }

    private void drain(SmallNode node, int port) throws Exception {
        HttpServer bank = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        bank.createContext("/", this::execute);
        bank.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        long begin = System.nanoTime();
        bank.start();
        try {
            for (int seconds = 0; seconds < 180 && node.metricSum(UNFINISHED) > 0; seconds++) {
                // Polling more often would distort the measurement.
                Thread.sleep(1_000);
            }
        } finally {
            bank.stop(0);
        }
        System.out.printf(
                "drained after %d ms: branches %,d, deliveries %,d, left %d%n",
                millisSince(begin), delivered.size(), deliveries.get(), node.metricSum(UNFINISHED));
        assertThat(node.metricSum(UNFINISHED)).as("left").isZero();
        assertThat(deliveries.get()).as("deliveries, one for each branch").isEqualTo(delivered.size());
    }

    private void execute(HttpExchange exchange) throws IOException {
        JsonNode request = MAPPER.readTree(exchange.getRequestBody().readAllBytes());
        List<Map<String, String>> results = StreamSupport.stream(
                        request.path("branches").spliterator(), false)
                .map(this::done)
                .toList();
        byte[] body = MAPPER.writeValueAsString(Map.of("results", results)).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, body.length);
        try (exchange) {
            exchange.getResponseBody().write(body);
        }
    }

    private Map<String, String> done(JsonNode branch) {
        String transaction = branch.path("transaction").asString();
        String name = branch.path("branch").asString();
        delivered.merge(transaction + name, 1, Integer::sum);
        deliveries.incrementAndGet();
        return Map.of("transaction", transaction, "branch", name, "result", "done");
    }

    private static void print(SmallNode node) throws Exception {
        System.out.printf("unfinished: %,d%n", node.metricSum(UNFINISHED));
        node.get("/actuator/health/readiness").body().lines().forEach(System.out::println);
    }

    private static long millisSince(long begin) {
        return NANOSECONDS.toMillis(System.nanoTime() - begin);
    }
}
