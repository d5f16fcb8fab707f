package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restoring a lost cluster from a backup. Decisions made after the backup are never guessed (R6). */
@SequentialApplicationTests
@Tag("slow")
class BackupRestoreTest {

    private static final String BRANCHES =
            "\"branches\":[{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\",\"callback\":\""
                    + ClosedPort.URL + "\"}]";
    private static final String COMMIT = "{\"await\":\"decision\"," + BRANCHES + "}";

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void aRestoredClusterKnowsTheDecisionsOfTheBackupAndLeavesLaterOnesInDoubt() throws Exception {
        Path backup = directory.resolve("file.backup");
        TransactionId committed;
        TransactionId aborted;
        TransactionId active;
        TransactionId later;
        long lostToken;
        try (RunningNode node = RunningNode.start(directory.resolve("lost"))) {
            committed = node.newId();
            aborted = node.newId();
            later = node.newId();
            assertThat(commit(node, committed).status()).isEqualTo(200);
            assertThat(node.post(path(aborted) + "/abort", "{}").status()).isEqualTo(200);
            active = new TransactionId(node.post("/v1/transactions", "{}").text("transaction"));
            assertThat(takeLock(node, "before").status()).isEqualTo(200);
            download(node, backup);
            lostToken = takeLock(node, "after").json().path("token").asLong();
            assertThat(commit(node, active).status()).isEqualTo(200);
            assertThat(commit(node, later).status()).isEqualTo(200);
        }
        assertInvalidBackupsRejected(backup);

        Path restored = directory.resolve("restored");
        Instant lostUntil = Instant.now();
        String[] arguments = {
            "--concordat.restore.from=" + backup,
            "--concordat.restore.lost-until=" + lostUntil,
            "--concordat.raft.generation=2"
        };
        try (RunningNode node = RunningNode.start(restored, arguments)) {
            assertKnownOutcomes(node, committed, aborted, active, later);
            assertThat(Awaitility.await()
                            .until(() -> takeLock(node, "after"), lock -> lock.status() == 200)
                            .json()
                            .path("token")
                            .asLong())
                    .isGreaterThan(lostToken)
                    .isLessThan(1L << 53);
            TransactionId fresh = node.newId();
            assertThat(commit(node, fresh).status()).isEqualTo(200);
            committed = fresh;
        }
        assertNewWorkRejectedDuringWindow(backup);
        // A restart with the same arguments continues instead of restoring again.
        try (RunningNode node = RunningNode.start(restored, arguments)) {
            assertThat(node.get(path(committed)).text("decision")).isEqualTo("commit");
            assertThat(node.get(path(later)).status()).isEqualTo(410);
        }
    }

    @Test
    void aNewLogPresumesNothingAboutOlderIdsButAcceptsAnInitiatorWhoseClockIsBehind() {
        Path data = directory.resolve("new");
        long before = System.currentTimeMillis();
        TransactionId recent;
        try (RunningNode node = RunningNode.start(data)) {
            recent = node.idAt(before - 1_000);
            TransactionId older = node.idAt(before - Duration.ofMinutes(6).toMillis());
            TransactionId ancient = node.idAt(before - Duration.ofDays(400).toMillis());
            for (TransactionId lost : List.of(recent, older, ancient)) {
                assertThat(outcome(node, lost)).isEqualTo("pending");
                assertThat(node.get(path(lost)).text("detail"))
                        .contains("older than this cluster's log", "command lost");
                assertThat(node.post(path(lost) + "/abort", "{}").status()).isEqualTo(410);
            }
            assertThat(commit(node, older).status()).isEqualTo(410);

            assertThat(node.post(path(recent) + "/abort", "{" + BRANCHES + "}").status())
                    .isEqualTo(410);
            assertThat(node.post(path(recent) + "/commit", "{}").status()).isEqualTo(410);
            // The listed vote is requested again, from a participant that is unreachable.
            assertThat(commit(node, recent).status()).isEqualTo(503);

            TransactionId behind = node.idAt(before - 60_000);
            String[] ruledOut = {"Content-Type", "application/json", "Concordat-Commit", "ruled-out"};
            assertThat(node.send("POST", path(behind) + "/abort", "{}", ruledOut)
                            .status())
                    .isEqualTo(200);
            assertThat(outcome(node, behind)).isEqualTo("abort");
            assertThat(outcome(node, node.newId())).isEqualTo("abort");
            assertThat(node.get("/v1/participants").json().toString()).doesNotContain("log-start");
            before = System.currentTimeMillis();
        }
        try (RunningNode node = RunningNode.start(data)) {
            assertThat(outcome(node, recent)).isEqualTo("pending");
            assertThat(outcome(node, node.idAt(before))).isEqualTo("abort");
        }
    }

    private void assertNewWorkRejectedDuringWindow(Path backup) {
        Instant lostUntil = Instant.now().plusSeconds(10);
        try (RunningNode node = RunningNode.startUnready(
                directory.resolve("window"),
                "--concordat.restore.from=" + backup,
                "--concordat.restore.lost-until=" + lostUntil,
                "--concordat.raft.generation=2")) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(9))
                    .untilAsserted(() -> assertThat(node.get("/actuator/health/readiness")
                                    .json()
                                    .path("components")
                                    .path("log")
                                    .path("details")
                                    .path("condition")
                                    .asString(""))
                            .isEqualTo("restored"));
            assertThat(node.get("/actuator/health/readiness").status()).isEqualTo(503);
            Response begun = node.post("/v1/transactions", "{}");
            assertThat(begun.status()).isEqualTo(503);
            assertThat(takeLock(node, "new").text("detail")).contains("restored from a backup");
            assertThat(begun.text("detail"))
                    .contains("restored from a backup", lostUntil.toString().substring(0, 19));
            Response lease = node.put("/v1/participants/bank/instances/i", "{\"url\":\"" + ClosedPort.URL + "\"}");
            assertThat(Duration.parse(lease.text("closedFor"))).isBetween(Duration.ofMillis(1), Duration.ofSeconds(10));
            node.awaitReadiness(200);
            assertThat(Instant.now()).isAfter(lostUntil);
            assertThat(node.post("/v1/transactions", "{}").status()).isEqualTo(201);
            assertThat(node.put("/v1/participants/bank/instances/i", "{\"url\":\"" + ClosedPort.URL + "\"}")
                            .json()
                            .has("closedFor"))
                    .isFalse();
        }
    }

    private static void assertKnownOutcomes(
            RunningNode node,
            TransactionId committed,
            TransactionId aborted,
            TransactionId active,
            TransactionId later) {
        assertThat(node.get(path(committed)).text("status")).isEqualTo("committing");
        assertThat(commit(node, committed).status()).isEqualTo(200);
        assertThat(node.get(path(aborted)).text("status")).isEqualTo("aborted");
        assertThat(outcome(node, committed)).isEqualTo("commit");
        for (TransactionId lost : new TransactionId[] {active, later}) {
            Response shown = node.get(path(lost));
            assertThat(shown.status()).isEqualTo(410);
            assertThat(shown.slug()).isEqualTo("outcome-forgotten");
            assertThat(shown.text("detail")).contains("restored from a backup");
            assertThat(commit(node, lost).status()).isEqualTo(410);
            assertThat(node.post(path(lost) + "/abort", "{}").status()).isEqualTo(410);
            assertThat(outcome(node, lost)).isEqualTo("pending");
        }
    }

    private void assertInvalidBackupsRejected(Path backup) throws IOException {
        byte[] bytes = Files.readAllBytes(backup);
        Path cut = Files.write(directory.resolve("cut.backup"), Arrays.copyOf(bytes, bytes.length - 9));
        refused(directory.resolve("empty"), "cut short or damaged", cut, 2);
        refused(directory.resolve("empty"), "Set concordat.raft.generation to 2", backup, 1);
        refused(directory.resolve("empty"), "cannot be read", directory.resolve("none"), 2);
        refused(directory.resolve("lost"), "is not empty", backup, 2);
        try (var created = Files.list(directory.resolve("empty"))) {
            assertThat(created.map(file -> String.valueOf(file.getFileName()))).containsExactly("node.lock");
        }
    }

    private static void refused(Path data, String because, Path backup, int generation) {
        assertThatThrownBy(() -> RunningNode.start(
                                data, "--concordat.restore.from=" + backup, "--concordat.raft.generation=" + generation)
                        .close())
                .hasStackTraceContaining(because);
    }

    private static void download(RunningNode node, Path to) throws IOException, InterruptedException {
        HttpResponse<Path> response = node.downloadBackup(to);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).hasValue("application/octet-stream");
        assertThat(response.headers().firstValue("Content-Disposition").orElse(""))
                .matches("attachment; filename=\"concordat-concordat-[0-9T]+Z\\.backup\"");
    }

    private static Response takeLock(RunningNode node, String name) {
        return node.put("/v1/locks/" + name, "{\"holder\":\"job\",\"ttl\":\"500ms\"}");
    }

    private static Response commit(RunningNode node, TransactionId id) {
        return node.post(path(id) + "/commit", COMMIT);
    }

    private static String outcome(RunningNode node, TransactionId id) {
        return node.post(
                        "/v1/outcomes",
                        "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\",\"expired\":true}]}")
                .json()
                .path("outcomes")
                .path(0)
                .path("outcome")
                .asString("");
    }

    private static String path(TransactionId id) {
        return "/v1/transactions/" + id;
    }
}
