package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a node under its name at another address. Only Linux has more than one loopback address by default. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class NewAddressIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NONE = -1;

    @TempDir
    Path directory = Path.of("");

    @Test
    void followerAtANewAddressReplacesAFrozenLeaderInTheMajority() throws Exception {
        Path hosts = writeHosts(NONE);
        try (ProcessCluster cluster = new ProcessCluster(directory)) {
            cluster.useHostNames();
            for (int node = 0; node < 3; node++) {
                // The JVM's own cache would never expire, so waiting for it cannot pass this test.
                cluster.setEnvironment(
                        node, Map.of("JDK_JAVA_OPTIONS", "-Dsun.net.inetaddr.ttl=-1 -Djdk.net.hosts.file=" + hosts));
                cluster.start(node, null);
            }
            cluster.awaitReady(TIMEOUT);
            int moved = (cluster.leader() + 1) % 3;

            cluster.stop(moved);
            writeHosts(moved);
            cluster.start(moved, null);
            cluster.awaitReady(TIMEOUT);
            int leader = await().atMost(TIMEOUT).ignoreExceptions().until(cluster::leader, node -> true);
            cluster.signal(leader, "STOP");

            int survivor = (leader + 1) % 3;
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.post(survivor, "/v1/transactions", "{}"))
                            .contains("\"active\""));
            cluster.kill(leader);
        }
    }

    private Path writeHosts(int moved) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int node = 0; node < 3; node++) {
            hosts.append(node == moved ? "127.0.0.2 " : "127.0.0.1 ")
                    .append(RaftNetwork.hostOf(node))
                    .append('\n');
        }
        return Files.move(
                Files.writeString(directory.resolve("hosts.new"), hosts),
                directory.resolve("hosts"),
                StandardCopyOption.ATOMIC_MOVE);
    }
}
