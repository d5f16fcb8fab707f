package dev.concordat.coordinator.process;

import dev.concordat.coordinator.rest.SmallParticipant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the cost of a commit across builds, with a three-node cluster for each; not part of the regular build. All
 * clusters run concurrently and are loaded in rotation, {@code -Dfigures.turns} times, so that a machine slowdown
 * affects all of them. {@code -Dfigures.builds} is the comma-separated list of jars. The result is each build's ratio
 * to the previous one, per turn.
 */
@EnabledIfSystemProperty(named = "figures.builds", matches = ".+")
class BuildBenchmark {

    private static final int NODES = 3;
    private static final int WARM_UP = 1;

    private final List<ThreeNodes> clusters = new ArrayList<>();

    @AfterEach
    void stop() {
        clusters.forEach(ThreeNodes::close);
    }

    @Test
    void measuresCommitCostOfEachBuild(@TempDir Path directory) throws IOException, InterruptedException {
        String[] jars = System.getProperty("figures.builds").split(",", -1);
        for (String jar : jars) {
            Path home = Files.createDirectory(directory.resolve(Integer.toString(clusters.size())));
            ThreeNodes nodes = new ThreeNodes(Path.of(jar), home, "-Xmx512m");
            clusters.add(nodes);
            for (int node = 0; node < NODES; node++) {
                nodes.start(node, null);
            }
            nodes.awaitReady(Duration.ofMinutes(2));
        }
        List<List<Map<String, CommitLoad.Result>>> turns = new ArrayList<>();
        try (SmallParticipant bank = new SmallParticipant("done", "")) {
            boolean inGroups = allKnowGroups();
            for (int turn = 0; turn < WARM_UP + Integer.getInteger("figures.turns", 5); turn++) {
                turns.add(new ArrayList<>());
                for (int build = 0; build < jars.length; build++) {
                    System.out.println(Path.of(jars[build]).getFileName());
                    ThreeNodes nodes = clusters.get(build);
                    turns.getLast().add(new CommitLoad(nodes.processes(), bank).inEachWay(nodes, inGroups));
                }
            }
        }
        for (int build = 1; build < jars.length; build++) {
            System.out.printf(
                    "%n### %s beside %s%n%n| | commits a second | processor time of each |%n|---|---|---|%n",
                    Path.of(jars[build]).getFileName(), Path.of(jars[build - 1]).getFileName());
            say(turns.subList(WARM_UP, turns.size()), build);
        }
    }

    private boolean allKnowGroups() throws IOException {
        for (ThreeNodes nodes : clusters) {
            try (KeptConnection connection = new KeptConnection(nodes.ports().getFirst())) {
                if (connection.post("/v1/commits", "{}") == 404) {
                    return false;
                }
            }
        }
        return true;
    }

    private static void say(List<List<Map<String, CommitLoad.Result>>> turns, int build) {
        for (String way : turns.getFirst().getFirst().keySet()) {
            List<Double> rates = new ArrayList<>();
            List<Double> times = new ArrayList<>();
            for (List<Map<String, CommitLoad.Result>> turn : turns) {
                CommitLoad.Result now = Objects.requireNonNull(turn.get(build).get(way));
                CommitLoad.Result before =
                        Objects.requireNonNull(turn.get(build - 1).get(way));
                rates.add(now.rate() / before.rate());
                times.add(now.micros() / before.micros());
            }
            System.out.printf("| %s | %s | %s |%n", way, spread(rates), spread(times));
        }
    }

    /** Formats the median, minimum and maximum. */
    private static String spread(List<Double> ratios) {
        return "%.2f (%.2f to %.2f)"
                .formatted(
                        CommitLoad.medianOfLast(ratios.size(), ratios),
                        Collections.min(ratios),
                        Collections.max(ratios));
    }
}
