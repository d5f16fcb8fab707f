package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node halts on storage failures that Ratis would only log. */
@SequentialClusterTests
@Tag("slow")
class StorageGuardTest {

    @TempDir
    Path directory = Path.of("");

    private @Nullable InProcessCluster created;

    @AfterEach
    void stop() {
        Objects.requireNonNull(created).close();
    }

    @Test
    void aNodeThatCannotWriteItsVoteHalts() throws IOException {
        InProcessCluster cluster = new InProcessCluster(directory, 3);
        created = cluster;
        cluster.startAll();
        String leader = cluster.leader();
        String voter = cluster.follower();
        // A directory in the place of the temporary file: it can be neither opened nor replaced.
        Files.createDirectories(meta(voter).resolveSibling("raft-meta.tmp").resolve("in-the-way"));

        cluster.stop(leader);

        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.halts)
                        .anyMatch(halt -> halt.startsWith(voter) && halt.contains("raft-meta cannot be written")));
    }

    @Test
    void aNodeWhoseSegmentsCannotBeListedHaltsInsteadOfAcknowledging() throws IOException {
        InProcessCluster one = new InProcessCluster(directory, 1);
        created = one;
        one.startAll();
        one.leader();
        Path current = Objects.requireNonNull(meta("n1").getParent());
        Files.move(current, current.resolveSibling("gone"));

        var append = one.log("n1").append(List.of(new Command.Begin(Samples.id(1), null, Duration.ofMinutes(1), null)));

        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(one.halts).anyMatch(halt -> halt.contains("the log cannot be written")));
        assertThat(append.handle((replies, failure) -> failure != null)
                        .orTimeout(30, TimeUnit.SECONDS)
                        .join())
                .isTrue();
    }

    private Path meta(String node) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(node))) {
            return files.filter(file -> file.endsWith("raft-meta")).findFirst().orElseThrow();
        }
    }
}
