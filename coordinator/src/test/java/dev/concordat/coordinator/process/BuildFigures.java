package dev.concordat.coordinator.process;

import dev.concordat.coordinator.rest.SmallParticipant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Figures, not a test of the build: what a commit takes of several builds, with a cluster of three each. All run at once and take
 * turns, {@code -Dfigures.turns} times, so that a machine that gets slower does so for each. {@code -Dfigures.builds} has their
 * jars, with commas.
 */
@EnabledIfSystemProperty(named = "figures.builds", matches = ".+")
class BuildFigures {

    private static final int NODES = 3;

    private final List<ThreeNodes> clusters = new ArrayList<>();

    @AfterEach
    void stop() {
        clusters.forEach(ThreeNodes::close);
    }

    @Test
    void whatACommitTakesOfEach(@TempDir Path directory) throws IOException, InterruptedException {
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
        try (SmallParticipant bank = new SmallParticipant("done", "")) {
            for (int turn = 0; turn < Integer.getInteger("figures.turns", 5); turn++) {
                for (int build = 0; build < jars.length; build++) {
                    System.out.println(jars[build]);
                    ThreeNodes nodes = clusters.get(build);
                    new CommitLoad(nodes.processes(), bank).inEachWay(nodes);
                }
            }
        }
    }
}
