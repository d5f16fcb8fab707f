package dev.concordat.coordinator.rest;

import static dev.concordat.coordinator.rest.ManifestPods.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the procedure of deployment.md for a pod that has lost its volume. */
@Tag("campaign")
@Timeout(600)
class LostVolumeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String RENEW = "CONCORDAT_RAFT_RENEWNODEID";

    @TempDir
    Path directory;

    @Test
    void podsThatLoseTheirVolumesRejoinUnderNewIds() throws IOException {
        try (ManifestPods pods = new ManifestPods(directory)) {
            // The first pod has the released manifest, and the last one first starts when there is a leader.
            pods.start(0, "a", RENEW);
            pods.start(1, "b").awaitReadiness(200);
            pods.start(2, "c").awaitReadiness(200);
            String transaction = "/v1/transactions/" + pods.node(0).newId();
            send(
                    pods.node(0),
                    "POST",
                    transaction + "/commit",
                    "{\"await\":\"decision\",\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\"}]}");
            pods.stop(0);
            pods.start(0, "a").awaitReadiness(200);
            assertThat(members(pods.node(0))).containsExactlyInAnyOrder("concordat-0", "concordat-1", "concordat-2");

            pods.stop(1);
            assertThatThrownBy(() -> pods.start(1, "b2"))
                    .hasStackTraceContaining("DELETE /v1/cluster/members/concordat-1 ");
            String second = replace(pods, 1, "b2");

            pods.stop(1);
            assertThatThrownBy(() -> pods.start(1, "b3"))
                    .hasStackTraceContaining("DELETE /v1/cluster/members/" + second);
            pods.start(1, "b2").awaitReadiness(200);

            // The next pod must find a leader whose id is not in concordat.raft.members.
            send(pods.node(0), "POST", "/v1/cluster/leader", "{\"node\":\"" + second + "\"}");
            pods.stop(2);
            String third = replace(pods, 2, "c2");

            assertThat(members(pods.node(2))).containsExactlyInAnyOrder("concordat-0", second, third);
            pods.stop(0);
            assertThat(send(pods.node(2), "GET", transaction, null).text("decision"))
                    .isEqualTo("commit");
        }
    }

    /** Returns the pod's new node id. */
    private String replace(ManifestPods pods, int pod, String volume) throws IOException {
        String name = "concordat-" + pod;
        send(pods.node(0), "DELETE", "/v1/cluster/members/" + name, null);
        RunningNode replacement = pods.start(pod, volume);
        String id = Files.readAllLines(directory.resolve(volume).resolve("node.id")).stream()
                .filter(line -> line.startsWith("node="))
                .findFirst()
                .orElseThrow()
                .substring("node=".length());
        assertThat(id).startsWith(name + "-");
        String body =
                "{\"raftAddress\":\"%1$s.concordat-nodes:8800\",\"url\":\"http://%1$s.concordat-nodes.concordat:8700\",\"role\":\"voter\"}"
                        .formatted(name);
        send(pods.node(0), "PUT", "/v1/cluster/members/" + id, pods.localize(body));
        replacement.awaitReadiness(200);
        return id;
    }

    private static List<String> members(RunningNode node) {
        return send(node, "GET", "/v1/cluster", null)
                .json()
                .path("members")
                .valueStream()
                .filter(member -> !member.path("role").asString().equals("standby"))
                .map(member -> member.path("node").asString())
                .toList();
    }

    /** Repeats the request until it succeeds, because an election may interrupt any of them. */
    private static RunningNode.Response send(RunningNode node, String method, String path, @Nullable String body) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> node.send(method, path, body, OPERATOR),
                        response ->
                                response.status() / 100 == 2 || (method.equals("DELETE") && response.status() == 404));
    }
}
