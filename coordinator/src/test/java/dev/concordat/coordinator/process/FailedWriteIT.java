package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests R9 on a real file system: a file size limit makes a write to the log fail (K3, K4). */
@Tag("slow")
class FailedWriteIT {

    /** In the shell's blocks of 1,024 bytes; more than the log's first segment and less than two. */
    private static final int LARGEST_FILE = 6 * 1_024;

    private static final int MAX_COMMITS = 400;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void failedLogWriteStopsTheNodeAndLosesNoAcknowledgedCommit() throws Exception {
        String last;
        try (NodeProcess node = start("ulimit -f " + LARGEST_FILE + ";")) {
            last = commitUntilItBreaks(node);

            assertThat(node.exitCode(Duration.ofSeconds(60))).isEqualTo(2);
        }
        try (NodeProcess node = start("")) {
            assertThat(node.output()).containsPattern("halted before this start.*the log cannot be written");
            assertThat(node.get("/v1/transactions/" + last).body()).contains("\"decision\":\"commit\"");
        }
    }

    /** Returns the last transaction whose commit was acknowledged. */
    private static String commitUntilItBreaks(NodeProcess node) throws InterruptedException {
        String last = "";
        for (int i = 0; i < MAX_COMMITS; i++) {
            try {
                NodeProcess.Commit commit = node.commitLarge();
                assertThat(commit.response().statusCode())
                        .as(commit.response().body())
                        .isEqualTo(200);
                last = commit.transaction();
            } catch (IOException broken) {
                assertThat(last).as("commits before the write that failed").isNotEmpty();
                return last;
            }
        }
        throw new AssertionError("no write failed in " + MAX_COMMITS + " commits");
    }

    private NodeProcess start(String before) throws IOException {
        return NodeProcess.start(directory.resolve("node.log"), directory.resolve("data"), before);
    }
}
