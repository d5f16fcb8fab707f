package dev.concordat.coordinator.process;

import dev.concordat.coordinator.rest.SmallParticipant;
import dev.concordat.verification.support.Figures;
import dev.concordat.verification.support.Profile;
import dev.concordat.verification.support.WarmUp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmarks a node's CPU time per two-branch commit; not part of the regular build. Several request modes alternate,
 * {@code -Dfigures.rounds} times. On a shared machine, CPU time is more meaningful than throughput.
 */
@EnabledIfSystemProperty(named = "figures.rounds", matches = "\\d+")
class CommitBenchmark {

    private static final int LAST = 5;
    private static final int PAIRS = 9;

    /**
     * Enables both JIT compilers, with top thread priority where the system allows it. The heap is large because a node
     * retains millions of transactions by the time they finish.
     */
    private static final List<String> BOTH_COMPILERS = List.of(
            "-XX:TieredStopAtLevel=4", "-Xmx1g", "-XX:ThreadPriorityPolicy=1", "-XX:CompilerThreadPriority=-15");

    private final Figures figures = new Figures(Path.of("target", "figures.properties"));

    @Test
    void measuresCommitCostOnOneNode(@TempDir Path directory) throws IOException, InterruptedException {
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = NodeProcess.start(directory.resolve("output"), directory.resolve("data"), "")) {
            register(bank, node);
            CommitLoad load = new CommitLoad(List.of(node.process().toHandle()));
            List<Integer> port = List.of(node.port());
            List<CommitLoad.Result> grouped = new ArrayList<>();
            for (int round = 0; round < Integer.getInteger("figures.rounds"); round++) {
                for (int callers : new int[] {64, 16}) {
                    load.bySpringMvc("by Spring MVC", callers, port);
                    load.alone("without it", callers, port);
                    CommitLoad.Result result = load.together("in groups", 4, callers / 4, port);
                    if (callers == 64) {
                        grouped.add(result);
                    }
                }
            }
            figures.note("node.unpacked.rate", lately(grouped).rate());
            figures.note("node.unpacked.micros", lately(grouped).micros());
        }
    }

    private static void register(SmallParticipant bank, NodeProcess node) throws IOException, InterruptedException {
        for (String name : List.of("bank-1", "bank-2")) {
            node.put("/v1/participants/" + name + "/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
        }
    }

    /**
     * The C2 JIT compiler needs minutes of full load, at most {@code -Dfigures.warm} seconds, and halves the cost of a
     * commit.
     */
    @Test
    @EnabledIfSystemProperty(named = "figures.warm", matches = "\\d+")
    void measuresCommitCostOnOneWarmNode(@TempDir Path directory) throws IOException, InterruptedException {
        String both = "export _JAVA_OPTIONS='" + String.join(" ", BOTH_COMPILERS) + "';";
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = NodeProcess.start(directory.resolve("output"), directory.resolve("data"), both)) {
            register(bank, node);
            CommitLoad load = new CommitLoad(List.of(node.process().toHandle()));
            warmUp("one node", List.of(node.process().toHandle()), () -> load.together(
                            "warming up", 4, 16, List.of(node.port()))
                    .rate());
            List<CommitLoad.Result> results = new ArrayList<>();
            for (int slice = 0; slice < LAST; slice++) {
                results.add(load.together("both compilers", 4, 16, List.of(node.port())));
            }
            figures.note("node.rate", lately(results).rate());
            figures.note("node.micros", lately(results).micros());
            profile(
                    "a commit of 66 at one node",
                    Map.of("node", node.process().toHandle()),
                    load,
                    List.of(node.port()));
        }
    }

    private void warmUp(String what, List<ProcessHandle> nodes, WarmUp.Slice slice) throws InterruptedException {
        new WarmUp(Duration.ofSeconds(Integer.getInteger("figures.warm")), figures).run(what, nodes, slice);
    }

    /** Returns the most recent results' median by rate. */
    private static CommitLoad.Result lately(List<CommitLoad.Result> results) {
        List<CommitLoad.Result> last = results.subList(Math.max(0, results.size() - LAST), results.size());
        return last.stream()
                .sorted(Comparator.comparingDouble(CommitLoad.Result::rate))
                .toList()
                .get(last.size() / 2);
    }

    @Test
    @EnabledIfSystemProperty(named = "figures.warm", matches = "\\d+")
    void measuresCommitCostOnThreeWarmNodes(@TempDir Path directory) throws IOException, InterruptedException {
        try (SmallParticipant bank = new SmallParticipant("done", "");
                ThreeNodes nodes = new ThreeNodes(directory, BOTH_COMPILERS.toArray(String[]::new))) {
            for (int node = 0; node < 3; node++) {
                nodes.start(node, null);
            }
            nodes.awaitReady(Duration.ofMinutes(2));
            CommitLoad load = new CommitLoad(nodes.processes(), bank);
            List<Integer> ports = nodes.ports();
            warmUp("three nodes, at any", nodes.processes(), () -> load.together("warming up", 6, 11, ports)
                    .rate());
            List<Integer> leader = nodes.leaderAlone();
            warmUp("three nodes, at the leader", nodes.processes(), () -> load.together("warming up", 6, 11, leader)
                    .rate());
            List<Double> rates = new ArrayList<>();
            List<Double> shares = new ArrayList<>();
            for (int pair = 0; pair < PAIRS; pair++) {
                rates.add(load.together("leader", 6, 11, nodes.leaderAlone()).rate());
                shares.add(load.together("any", 6, 11, ports).rate() / rates.getLast());
            }
            figures.note("cluster.leader.rate", CommitLoad.medianOfLast(PAIRS, rates));
            figures.note("cluster.any.share", CommitLoad.medianOfLast(PAIRS, shares));
            profile("a commit of 66 at the leader", byRole(nodes), load, nodes.leaderAlone());
            profile("a commit of 66 at all nodes", byRole(nodes), load, ports);
        }
    }

    private static Map<String, ProcessHandle> byRole(ThreeNodes nodes) throws IOException, InterruptedException {
        Map<String, ProcessHandle> byRole = new LinkedHashMap<>();
        int leader = nodes.leader();
        for (int i = 0; i < 3; i++) {
            byRole.put(i == 0 ? "leader" : "follower " + i, nodes.processes().get((leader + i) % 3));
        }
        return byRole;
    }

    private static void profile(String title, Map<String, ProcessHandle> nodes, CommitLoad load, List<Integer> ports)
            throws IOException, InterruptedException {
        System.out.println(Profile.of(title, nodes, () -> {
            double commits = 0;
            for (int slice = 0; slice < LAST; slice++) {
                commits += load.together("profiled", 6, 11, ports).rate() * CommitLoad.SECONDS;
            }
            return commits;
        }));
    }

    /**
     * A request to a follower makes it forward an entry to the leader, unless the client follows the leader hint in the
     * response.
     */
    @Test
    void measuresCommitCostOnThreeNodes(@TempDir Path directory) throws IOException, InterruptedException {
        try (SmallParticipant bank = new SmallParticipant("done", "");
                ThreeNodes nodes = new ThreeNodes(directory, "-Xmx512m")) {
            for (int node = 0; node < 3; node++) {
                nodes.start(node, null);
            }
            nodes.awaitReady(Duration.ofMinutes(2));
            CommitLoad load = new CommitLoad(nodes.processes(), bank);
            List<Double> rates = new ArrayList<>();
            for (int round = 0; round < Integer.getInteger("figures.rounds"); round++) {
                rates.add(Objects.requireNonNull(load.inEachWay(nodes, true).get(CommitLoad.AS_THE_STARTER))
                        .rate());
            }
            figures.note("cluster.unpacked.rate", CommitLoad.medianOfLast(LAST, rates));
        }
    }
}
