package dev.concordat.verification.benchmark.coordinator;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.KeepAliveConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Commits transactions of two prepared branches for a fixed time, with one connection per caller and no pauses. */
final class CommitLoad {

    private static final double NANOS_PER_SECOND = 1e9;

    private final List<ProcessHandle> nodes;
    private final String branches;
    private final Duration slice;

    /**
     * The result of one slice.
     *
     * @param rate commits per second
     * @param micros CPU time of all nodes per commit
     * @param p99 the p99 latency in milliseconds
     * @param refused requests that were rejected or failed
     */
    record Result(double rate, double micros, long p99, long refused) {

        String describe() {
            return "%.0f commits/s, %.0f µs of CPU time each, p99 %d ms, %d requests failed"
                    .formatted(rate, micros, p99, refused);
        }
    }

    /** Takes the nodes whose CPU time counts, and the URL of the participant of all branches. */
    CommitLoad(Collection<ProcessHandle> nodes, String participant, Duration slice) {
        this.nodes = List.copyOf(nodes);
        this.slice = slice;
        String branch = "{\"branch\":\"%d\",\"participant\":\"bank-%<d\",\"callback\":\"%s\",\"vote\":\"prepared\"}";
        this.branches =
                "\"branches\":[" + branch.formatted(1, participant) + "," + branch.formatted(2, participant) + "]}";
    }

    /** Sends the given number of commits per request. */
    Result batched(int callers, int batchSize, List<Integer> ports) throws InterruptedException {
        return run(callers, batchSize, ports, connection -> commitBatch(connection, batchSize, branches));
    }

    /** Sends one request and returns whether it succeeded. */
    private interface RequestSender {
        boolean send(KeepAliveConnection connection) throws IOException;
    }

    /**
     * Sends one commit and returns whether it succeeded.
     *
     * @param branches the end of the request body
     */
    static boolean commitOne(KeepAliveConnection connection, String branches) throws IOException {
        String path = "/v1/transactions/" + newId() + "/commit";
        return connection.post(path, "{\"await\":\"decision\"," + branches) == 200;
    }

    /** Sends a group of commits, each of which has its own result. */
    static boolean commitBatch(KeepAliveConnection connection, int commits, String branches) throws IOException {
        String body = IntStream.range(0, commits)
                .mapToObj(i -> "{\"transaction\":\"" + newId() + "\"," + branches)
                .collect(Collectors.joining(",", "{\"commits\":[", "]}"));
        return connection.post("/v1/commits", body) == 200
                && !connection.body().contains("\"status\":4")
                && !connection.body().contains("\"status\":5");
    }

    static TransactionId newId() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random);
    }

    private Result run(int callers, int batchSize, List<Integer> ports, RequestSender requestSender)
            throws InterruptedException {
        Queue<Long> nanos = new ConcurrentLinkedQueue<>();
        AtomicLong refused = new AtomicLong();
        Duration before = cpu();
        long deadline = System.nanoTime() + slice.toNanos();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            KeepAliveConnection connection = new KeepAliveConnection(ports.get(i % ports.size()));
            threads.add(Thread.ofVirtual().start(() -> {
                for (long begin = System.nanoTime(); begin < deadline; begin = System.nanoTime()) {
                    if (trySend(requestSender, connection)) {
                        nanos.add(System.nanoTime() - begin);
                    } else {
                        refused.incrementAndGet();
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        if (sorted.length == 0) {
            throw new IllegalStateException("no commit in " + slice + "; " + refused + " requests failed");
        }
        double count = (double) batchSize * sorted.length;
        return new Result(
                count * NANOS_PER_SECOND / slice.toNanos(),
                NANOSECONDS.toMicros(cpu().minus(before).toNanos()) / count,
                NANOSECONDS.toMillis(sorted[sorted.length * 99 / 100]),
                refused.get());
    }

    private static boolean trySend(RequestSender requestSender, KeepAliveConnection connection) {
        try {
            return requestSender.send(connection);
        } catch (IOException e) {
            return false;
        }
    }

    private Duration cpu() {
        return nodes.stream()
                .map(node -> node.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }
}
