package dev.concordat.verification.benchmark.coordinator;

import dev.concordat.participant.internal.branch.RendezvousHash;
import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.client.CoordinatorSettings;
import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Commits transactions of two prepared branches with the starter's client, each at the cluster that the starter's hashing chooses. */
final class ClusterLoad {

    private static final Duration BUDGET = Duration.ofSeconds(15);

    private final List<SmallNode> nodes;
    private final List<CoordinatorClient> clients;
    private final List<BranchRequest> branches;

    /**
     * The result of one slice.
     *
     * @param micros CPU time of the coordinators per commit
     * @param clientMicros CPU time of this JVM per commit, for the callers and the stub participant
     * @param commits by cluster
     */
    record Result(double rate, double micros, double clientMicros, List<Long> commits) {}

    ClusterLoad(List<SmallNode> nodes, String participant) {
        this.nodes = nodes;
        this.clients = nodes.stream()
                .map(node -> new CoordinatorClient(new CoordinatorSettings(
                        List.of(URI.create("http://127.0.0.1:" + node.port())),
                        null,
                        Duration.ofSeconds(1),
                        BUDGET,
                        BUDGET)))
                .toList();
        this.branches = List.of(
                new BranchRequest("1", "bank-1", "prepared", participant),
                new BranchRequest("2", "bank-2", "prepared", participant));
    }

    /** Returns the index of the cluster for the key, among this many of equal weight. */
    static int choose(String key, int clusters) {
        return RendezvousHash.choose(key, IntStream.range(0, clusters).boxed().toList(), i -> "c" + i, i -> 1)
                .orElseThrow();
    }

    /** Loads the first clusters for the time; {@code key} gives the text that is hashed. */
    Result run(int clusters, int callers, Function<TransactionId, String> key, Duration slice)
            throws InterruptedException {
        AtomicLongArray commits = new AtomicLongArray(clusters);
        List<ProcessHandle> used =
                nodes.subList(0, clusters).stream().map(SmallNode::handle).toList();
        List<ProcessHandle> self = List.of(ProcessHandle.current());
        long before = micros(used);
        long ownBefore = micros(self);
        long end = System.nanoTime() + slice.toNanos();
        List<Thread> threads = IntStream.range(0, callers)
                .mapToObj(caller -> Thread.ofVirtual().start(() -> {
                    while (System.nanoTime() < end) {
                        TransactionId id = CommitLoad.newId();
                        int cluster = choose(key.apply(id), clusters);
                        if (clients.get(cluster).commit(id, branches, BUDGET, BUDGET)
                                instanceof CommitReply.Committed) {
                            commits.incrementAndGet(cluster);
                        }
                    }
                }))
                .toList();
        for (Thread thread : threads) {
            thread.join();
        }
        List<Long> counts = IntStream.range(0, clusters).mapToObj(commits::get).toList();
        double total = counts.stream().mapToDouble(Long::doubleValue).sum();
        return new Result(
                total * 1_000 / slice.toMillis(),
                (micros(used) - before) / total,
                (micros(self) - ownBefore) / total,
                counts);
    }

    private static long micros(List<ProcessHandle> processes) {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElseThrow().toNanos() / 1_000)
                .sum();
    }
}
