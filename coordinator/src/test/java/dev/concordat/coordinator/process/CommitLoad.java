package dev.concordat.coordinator.process;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.concordat.coordinator.rest.SmallParticipant;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates commit load and measures its cost on the nodes. Callers commit transactions with two prepared branches for
 * {@code -Dfigures.slice} seconds, each over its own connection and without pausing. One request mode runs at a time.
 */
final class CommitLoad {

    static final int SECONDS = Integer.getInteger("figures.slice", 8);

    /** The name of the request mode that matches the starter. */
    static final String AS_THE_STARTER = "66 in groups at the leader";

    static final String JSON = "application/json";

    /** Any content type other than the exact one above goes through Spring MVC. */
    private static final String SLOW_JSON = "application/json;charset=utf-8";

    private final List<ProcessHandle> nodes;
    private final String branches;

    /**
     * The result of one request mode.
     *
     * @param rate commits per second
     * @param micros CPU time of all nodes per commit, in microseconds
     * @param refused calls that were rejected or failed
     */
    record Result(double rate, double micros, long refused) {}

    /** Returns the median of the last measurements. The earlier ones are warm-up. */
    static double medianOfLast(int count, List<Double> figures) {
        List<Double> last = figures.reversed().stream().limit(count).sorted().toList();
        return last.get(last.size() / 2);
    }

    /** Creates load for the registered participants {@code bank-1} and {@code bank-2}. */
    CommitLoad(List<ProcessHandle> nodes) {
        this(nodes, "");
    }

    /** Creates load whose requests carry the participant's callback URL. */
    CommitLoad(List<ProcessHandle> nodes, SmallParticipant bank) {
        this(nodes, "\"callback\":\"" + bank.url() + "\",");
    }

    private CommitLoad(List<ProcessHandle> nodes, String callback) {
        this.nodes = List.copyOf(nodes);
        String branch = "{\"branch\":\"%d\",\"participant\":\"bank-%<d\"," + callback + "\"vote\":\"prepared\"}";
        this.branches = "\"branches\":[" + branch.formatted(1) + "," + branch.formatted(2) + "]}";
    }

    /** Sends one commit per request, with the callers spread over the ports. */
    Result alone(String way, int callers, List<Integer> ports) throws InterruptedException {
        return run(way, callers, 1, ports, connection -> isAnswered(connection, JSON, branches));
    }

    Result bySpringMvc(String way, int callers, List<Integer> ports) throws InterruptedException {
        return run(way, callers, 1, ports, connection -> isAnswered(connection, SLOW_JSON, branches));
    }

    /** Sends the given number of commits per request. */
    Result together(String way, int callers, int each, List<Integer> ports) throws InterruptedException {
        return run(way, callers, each, ports, connection -> areAnswered(connection, each, branches));
    }

    /**
     * Runs every request mode once and returns the results by name.
     *
     * @param inGroups whether the build supports grouped commits
     */
    Map<String, Result> inEachWay(ThreeNodes cluster, boolean inGroups) throws IOException, InterruptedException {
        List<Integer> leader = cluster.leaderAlone();
        List<Integer> all = cluster.ports();
        List<Integer> follower = List.of(all.get((cluster.leader() + 1) % all.size()));
        Map<String, Result> results = new LinkedHashMap<>();
        results.put("64 at the leader", alone("the leader", 64, leader));
        results.put("one at the leader", alone("the leader", 1, leader));
        if (inGroups) {
            results.put(AS_THE_STARTER, together("leader, groups", 6, 11, leader));
        }
        results.put("64 at any node", alone("any node", 64, all));
        results.put("one at a follower", alone("a follower", 1, follower));
        if (inGroups) {
            results.put("66 in groups at any node", together("any, groups", 6, 11, all));
        }
        return results;
    }

    /** One call, which reports whether it succeeded. */
    private interface Call {
        boolean by(KeptConnection connection) throws IOException;
    }

    /**
     * Sends one commit and returns whether it succeeded.
     *
     * @param branches the end of the request body
     */
    static boolean isAnswered(KeptConnection connection, String type, String branches) throws IOException {
        String path = "/v1/transactions/" + newId() + "/commit";
        return connection.post(path, type, "{\"await\":\"decision\"," + branches) == 200;
    }

    /** Sends a group of commits, each of which has its own result. */
    static boolean areAnswered(KeptConnection connection, int commits, String branches) throws IOException {
        String body = IntStream.range(0, commits)
                .mapToObj(i -> "{\"transaction\":\"" + newId() + "\"," + branches)
                .collect(Collectors.joining(",", "{\"commits\":[", "]}"));
        return connection.post("/v1/commits", JSON, body) == 200
                && !connection.body().contains("\"status\":4")
                && !connection.body().contains("\"status\":5");
    }

    private static TransactionId newId() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random);
    }

    private Result run(String way, int callers, int each, List<Integer> ports, Call call) throws InterruptedException {
        Queue<Long> nanos = new ConcurrentLinkedQueue<>();
        AtomicLong refused = new AtomicLong();
        Duration before = cpu();
        long end = System.nanoTime() + SECONDS * 1_000_000_000L;
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            KeptConnection connection = new KeptConnection(ports.get(i % ports.size()));
            threads.add(Thread.ofVirtual().start(() -> {
                for (long begin = System.nanoTime(); begin < end; begin = System.nanoTime()) {
                    if (succeeds(call, connection)) {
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
            throw new IllegalStateException(
                    way + ": no commit in " + SECONDS + " s, " + refused + " calls refused or failed");
        }
        double count = (double) each * sorted.length;
        Result result = new Result(
                count / SECONDS, NANOSECONDS.toMicros(cpu().minus(before).toNanos()) / count, refused.get());
        System.out.printf(
                "%d at once, %-14s %5.0f commits/s, p50 %5.1f ms, p99 %4d ms, %5.0f us of CPU for each; calls refused or failed: %d%n",
                callers * each,
                way + ":",
                result.rate(),
                sorted[sorted.length / 2] / 1e6,
                NANOSECONDS.toMillis(sorted[sorted.length * 99 / 100]),
                result.micros(),
                refused.get());
        return result;
    }

    private static boolean succeeds(Call call, KeptConnection connection) {
        try {
            return call.by(connection);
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
