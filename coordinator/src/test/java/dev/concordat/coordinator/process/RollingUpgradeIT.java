package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.FeatureLevels;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests a rolling upgrade of three processes under load, to a version with one more feature level that the test
 * creates. No commit is lost or rejected, the level rises once the last node is replaced, and a downgrade is then
 * impossible (S18).
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("exhaustive")
class RollingUpgradeIT {

    /** A start from the jar takes 15 s of CPU time, and other tests compete for the CPU. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final int PRESENT = FeatureLevels.supported();
    private static final int NEXT = PRESENT + 1;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private @Nullable ProcessCluster nodes;

    @AfterEach
    void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    void clusterUpgradesNodeByNodeUnderLoadAndThenRejectsADowngrade() throws Exception {
        Path nextBuild = OtherVersion.supporting(NEXT, directory.resolve("next"));
        ProcessCluster cluster = new ProcessCluster(directory);
        nodes = cluster;
        for (int node = 0; node < 3; node++) {
            cluster.start(node, null);
        }
        cluster.awaitReady(TIMEOUT);
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(cluster.levels()).containsOnly(PRESENT));
        UpgradeLoad load = new UpgradeLoad(cluster.urls());
        load.start();

        cluster.stop(0);
        cluster.start(0, nextBuild);
        cluster.awaitReady(TIMEOUT);
        // Downgrade: this version must read everything that the next one wrote, including its last snapshot.
        cluster.stop(0);
        cluster.start(0, null);
        cluster.awaitReady(TIMEOUT);

        for (int node = 0; node < 3; node++) {
            assertThat(cluster.levels())
                    .as("levels before node %d is replaced", node)
                    .containsOnly(PRESENT);
            cluster.stop(node);
            cluster.start(node, nextBuild);
            cluster.awaitReady(TIMEOUT);
        }
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(cluster.levels()).containsOnly(NEXT));
        int before = load.acknowledged().size();
        await().atMost(TIMEOUT).until(() -> load.acknowledged().size() >= before + 20);
        load.stop();

        assertThat(load.failures()).isEmpty();
        assertThat(load.acknowledged()).hasSizeGreaterThan(50);
        cluster.stop(0);
        // Wait until another node is the leader.
        String first = load.acknowledged().getFirst();
        await().atMost(TIMEOUT)
                .until(() -> cluster.get(1, "/v1/transactions/" + first).contains("\"decision\""));
        for (String id : load.acknowledged()) {
            assertThat(cluster.get(1, "/v1/transactions/" + id)).as(id).contains("\"decision\":\"commit\"");
        }
        assertThat(cluster.runUntilExit(0)).isEqualTo(1);
        assertThat(cluster.output(0))
                .contains("is of feature level " + NEXT + ", and this version supports levels up to " + PRESENT)
                .contains("start this node with the version that the other nodes run");
    }

    /** Held branches need level 2, so none is written while any member cannot read it. */
    @Test
    void heldBranchIsRejectedUntilTheLastOlderNodeIsUpgraded() throws Exception {
        Path firstLevel = OtherVersion.supporting(1, directory.resolve("previous"));
        ProcessCluster cluster = new ProcessCluster(directory);
        nodes = cluster;
        cluster.start(0, null);
        cluster.start(1, null);
        cluster.start(2, firstLevel);
        cluster.awaitReady(TIMEOUT);
        String held = "{\"branches\":[{\"branch\":\"1\",\"participant\":\"clinic\",\"instance\":\"gone\"}]}";

        for (int node = 0; node < 2; node++) {
            assertThat(cluster.post(node, "/v1/transactions/" + UpgradeLoad.identifier() + "/commit", held))
                    .contains("/concordat/problems/unavailable")
                    .contains("needs feature level 2, and the cluster is at level 1")
                    .contains("Upgrade node n3");
        }

        String lock = "{\"holder\":\"job\",\"ttl\":\"1m\"}";
        assertThat(cluster.send(0, "PUT", "/v1/locks/a", lock))
                .contains("A lock needs feature level 6", "Upgrade node n3");

        cluster.stop(2);
        cluster.start(2, null);
        cluster.awaitReady(TIMEOUT);
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(cluster.levels()).containsOnly(PRESENT));
        assertThat(cluster.post(2, "/v1/transactions/" + UpgradeLoad.identifier() + "/commit", held))
                .contains("participant-unreachable");
        assertThat(cluster.send(2, "PUT", "/v1/locks/a", lock)).contains("\"token\":");
    }
}
