package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.disk.TestDisk;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests R3 on a small real file system: work is rejected with 503 long before a write fails, and resumes when space is
 * freed (K3).
 */
@Tag("slow")
class FullDiskIT {

    private static final int MAX_COMMITS = 2_000;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void nodeRejectsWorkWhileItsDiskIsNearlyFullAndThenResumes() throws Exception {
        try (TestDisk disk = TestDisk.inMemory(96);
                NodeProcess node = start(disk)) {
            HttpResponse<String> begun = node.post("/v1/transactions", "{}");
            Path ballast = fill(disk, 30);
            String last = commitUntilRefused(node);

            assertThat(node.get("/actuator/health/readiness").statusCode()).isEqualTo(503);
            assertThat(node.get("/actuator/health/readiness").body())
                    .contains("\"condition\":\"sick\"", "concordat.disk.min-free");
            assertThat(node.get("/actuator/health/liveness").statusCode()).isEqualTo(200);
            assertThat(node.post("/v1/transactions", "{}").statusCode()).isEqualTo(503);
            String open = begun.headers().firstValue("Location").orElseThrow().replaceAll(".*/v1", "/v1");
            assertThat(node.post(open + "/abort", "{}").statusCode()).isEqualTo(200);
            assertThat(node.get("/v1/transactions/" + last).body()).contains("\"decision\":\"commit\"");

            Files.delete(ballast);
            await().atMost(Duration.ofSeconds(30)).until(node::isReady);
            assertThat(node.commitLarge().response().statusCode()).isEqualTo(200);
        }
    }

    private NodeProcess start(TestDisk disk) throws IOException {
        return NodeProcess.start(
                directory.resolve("node.log"), disk.directory().resolve("data"), "", "--concordat.disk.min-free=32MB");
    }

    private static Path fill(TestDisk disk, int megabytes) throws IOException {
        return Files.write(disk.directory().resolve("ballast"), new byte[megabytes * 1024 * 1024]);
    }

    /** Returns the last transaction that was committed before a rejection. */
    private static String commitUntilRefused(NodeProcess node) throws Exception {
        String last = "";
        for (int i = 0; i < MAX_COMMITS; i++) {
            NodeProcess.Commit commit = node.commitLarge();
            if (commit.response().statusCode() == 503) {
                assertThat(commit.response().body()).contains("free space is low", "concordat.disk.min-free");
                assertThat(commit.response().headers().firstValue("Retry-After"))
                        .isPresent();
                return last;
            }
            assertThat(commit.response().statusCode())
                    .as(commit.response().body())
                    .isEqualTo(200);
            last = commit.transaction();
        }
        throw new AssertionError("nothing was refused in " + MAX_COMMITS + " commits");
    }
}
