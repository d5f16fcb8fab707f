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
 * impossible (S18). Also tests members whose version is below the floor.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("campaign")
class RollingUpgradeIT {

    /** A start from the jar takes 15 s of CPU time, and other tests compete for the CPU. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final int PRESENT = FeatureLevels.supported();
    private static final int NEXT = PRESENT + 1;
    private static final int BELOW_FLOOR = FeatureLevels.FLOOR - 1;
    private static final String READINESS = "/actuator/health/readiness";
    private static final String LOCK = "{\"holder\":\"job\",\"ttl\":\"1m\"}";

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
        assertThat(cluster.runUntilExit(0, null)).isEqualTo(1);
        assertThat(cluster.output(0))
                .contains("is of feature level " + NEXT + ", and this version supports levels up to " + PRESENT)
                .contains("start this node with the version that the other nodes run");
    }

    @Test
    void olderMembersStopAllWritesUntilTheyAreUpgradedOrRemoved() throws Exception {
        Path older = OtherVersion.supporting(BELOW_FLOOR, directory.resolve("older"));
        ProcessCluster cluster = new ProcessCluster(directory);
        nodes = cluster;
        cluster.start(1, older);
        cluster.start(2, older);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(cluster.get(1, READINESS)).contains("n2 (version", "n3 (version"));
        cluster.start(0, null);

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(cluster.get(0, READINESS)).contains("level-too-low"));
        assertThat(cluster.send(0, "PUT", "/v1/locks/a", LOCK))
                .contains("/concordat/problems/unavailable", "level " + FeatureLevels.FLOOR + " is required")
                .contains("Upgrade n2 (version", "n3 (version");
        assertThat(cluster.get(0, "/v1/cluster")).contains("\"leader\"", "\"n3\"");

        cluster.stop(1);
        cluster.start(1, null);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(cluster.get(1, READINESS)).contains("Upgrade n3 (version"));
        cluster.stop(2);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.send(0, "DELETE", "/v1/cluster/members/n3", ""))
                        .contains("\"members\""));

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.send(0, "PUT", "/v1/locks/a", LOCK)).contains("\"token\":"));
    }

    @Test
    void absentMemberWithAnOlderVersionStopsWhenItJoins() throws Exception {
        Path older = OtherVersion.supporting(BELOW_FLOOR, directory.resolve("older"));
        ProcessCluster cluster = new ProcessCluster(directory);
        nodes = cluster;
        cluster.start(0, null);
        cluster.start(1, null);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(cluster.send(0, "PUT", "/v1/locks/a", LOCK)).contains("\"token\":"));

        assertThat(cluster.runUntilExit(2, older)).isNotZero();

        assertThat(cluster.output(2))
                .contains("is of feature level " + FeatureLevels.FLOOR + ", and this version supports levels up to "
                        + BELOW_FLOOR)
                .contains("start this node with the version that the other nodes run");
        assertThat(cluster.send(1, "PUT", "/v1/locks/b", LOCK)).contains("\"token\":");
    }
}
