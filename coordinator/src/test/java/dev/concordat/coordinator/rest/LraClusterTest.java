package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.verification.support.CoordinatorNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests LRAs on followers, across a failover and a restore, and at the limits that need many requests. */
@SequentialApplicationTests
@Tag("campaign")
class LraClusterTest {

    private static final String API = "/lra-coordinator";
    private static final String ENABLED = "--concordat.lra.enabled=true";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final List<RunningNode> nodes = new ArrayList<>();

    @AutoClose
    private final LraParticipantServer service;

    @AutoClose
    private final ExecutorService clients = Executors.newFixedThreadPool(12);

    LraClusterTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.service = new LraParticipantServer();
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(RunningNode::close);
    }

    @Test
    void followersServeRacingRequestsUnderALeaderWithoutTheApi() {
        startCluster();
        RunningNode follower = nodes.getFirst();
        assertThat(nodes.getLast().get(API).status()).isEqualTo(404);

        for (int round = 0; round < 15; round++) {
            raceJoinsWithCloseAndCancel(start(follower, ""), "r" + round + "-");
        }

        String lra = start(follower, "");
        put(follower, lra + "?TimeLimit=3000", service.url("late"));
        nodes.removeLast().close();
        await().atMost(TIMEOUT).until(() -> service.requests().contains("PUT late/compensate"));
        awaitStatus(nodes.getLast(), lra, "Cancelled");
    }

    private void raceJoinsWithCloseAndCancel(String lra, String prefix) {
        List<CompletableFuture<Integer>> joins = IntStream.range(0, 8)
                .mapToObj(i -> putAsync(i % 2, lra, service.url(prefix + i)))
                .toList();
        assertThat(joins.getFirst().join()).isEqualTo(200);
        CompletableFuture<Integer> close = putAsync(0, lra + "/close", "");
        CompletableFuture<Integer> cancel = putAsync(1, lra + "/cancel", "");

        assertThat(List.of(close.join(), cancel.join())).containsExactlyInAnyOrder(200, 412);
        boolean closed = close.join() == 200;
        awaitStatus(nodes.getFirst(), lra, closed ? "Closed" : "Cancelled");
        assertThat(joins.stream().map(CompletableFuture::join)).isSubsetOf(200, 412);
        assertThat(service.requests())
                .filteredOn(request -> request.contains(prefix))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 8)
                        .filter(i -> joins.get(i).join() == 200)
                        .mapToObj(i -> "PUT " + prefix + i + (closed ? "/complete" : "/compensate"))
                        .toList());
    }

    @Test
    void aDeadlineSurvivesARestartButNotARestore() throws Exception {
        Path backup = directory.resolve("backup");
        RunningNode node = startNode("old");
        String lra = start(node, "");
        put(node, lra + "?TimeLimit=4000", service.url("a"));
        node.downloadBackup(backup);
        nodes.removeLast().close();
        startNode("old");
        await().atMost(TIMEOUT).until(() -> service.requests().contains("PUT a/compensate"));
        nodes.removeLast().close();

        RunningNode restored = startNode(
                "restored",
                "--concordat.restore.from=" + backup,
                "--concordat.restore.lost-until=" + Instant.now(),
                "--concordat.raft.generation=2");

        assertThat(restored.get(API + "?Status=Active")
                        .json()
                        .path(0)
                        .path("finishTime")
                        .asLong(-1))
                .isZero();
        assertThat(body(restored.get("/actuator/prometheus")))
                .containsPattern("concordat_lras_blocked\\S* 1")
                .containsPattern("concordat_lras_active\\S* 1");
        put(restored, lra + "/close", "");
        awaitStatus(restored, lra, "Closed");
        assertThat(service.requests()).endsWith("PUT a/complete");
    }

    @Test
    void idsUseTheForwardedHostAndAHungParticipantDelaysNoOtherLra() throws IOException {
        RunningNode node = startNode(
                "node", "--server.request.header.forwarded.strategy=web-server", "--concordat.await-limit=1s");
        assertThat(body(node.send(
                        "POST", API + "/start", "", "X-Forwarded-Host", "lra.example", "X-Forwarded-Proto", "https")))
                .startsWith("https://lra.example/lra-coordinator/");
        String hung = start(node, "");
        String other = start(node, "");
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            put(node, hung, "http://127.0.0.1:" + silent.getLocalPort());
            put(node, hung, service.url("a"));
            put(node, other, service.url("b"));

            assertThat(put(node, hung + "/close", "")).isEqualTo("Closing");
            put(node, other + "/close", "");

            await().atMost(TIMEOUT).until(service::requests, List.of("PUT b/complete", "PUT a/complete")::equals);
            assertThat(body(node.get(hung + "/participants"))).contains("no response");
        }
    }

    @Test
    void storesTheLargestLraAndCapsLists() {
        RunningNode node = startNode("node");
        String lra = start(node, "");
        for (int i = 100; i < 356; i++) {
            String data = "\"".repeat(512 - service.url(i + "/compensate").length());
            assertThat(node.send("PUT", lra, service.links("" + i, "compensate"), "Narayana-LRA-Participant-Data", data)
                            .status())
                    .isEqualTo(200);
        }
        for (int i = 0; i < 128; i++) {
            start(node, "?ParentLRA=" + lra + "&ClientID=" + "%01".repeat(512));
        }
        put(node, lra + "/close", "");
        awaitStatus(node, lra, "Closed");

        IntStream.range(0, 10_000)
                .mapToObj(i -> CompletableFuture.runAsync(() -> start(node, ""), clients))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(node.get(API).json().size()).isEqualTo(10_000);
        start(node, "");
        assertThat(node.get(API).json().size()).isEqualTo(10_000);
    }

    /** Starts three nodes. The last is the leader, and lacks the LRA setting. */
    private void startCluster() {
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("n0", "n1", "n2"), directory);
        for (int i = 0; i < 3; i++) {
            nodes.add(RunningNode.startUnready(
                    members.get(i).with("--concordat.lra.enabled=" + (i < 2), "--concordat.raft.election-timeout=2s")));
        }
        nodes.forEach(node -> node.awaitReadiness(200));
        await().atMost(TIMEOUT).untilAsserted(() -> {
            Response transfer = nodes.getFirst().post("/v1/cluster/leader", "{\"node\":\"n2\"}");
            assertThat(nodes.getFirst().log().status().leader())
                    .as(body(transfer))
                    .isEqualTo("n2");
        });
    }

    private RunningNode startNode(String name, String... arguments) {
        nodes.add(RunningNode.start(
                directory.resolve(name),
                Stream.concat(Stream.of(ENABLED), Stream.of(arguments)).toArray(String[]::new)));
        return nodes.getLast();
    }

    private static String start(RunningNode node, String query) {
        Response response = node.send("POST", API + "/start" + query, "");
        assertThat(response.status()).as(body(response)).isEqualTo(201);
        return URI.create(body(response)).getPath();
    }

    private static String put(RunningNode node, String path, String body) {
        Response response = node.send("PUT", path, body);
        assertThat(response.status()).as(body(response)).isEqualTo(200);
        return body(response);
    }

    private CompletableFuture<Integer> putAsync(int node, String path, String body) {
        return CompletableFuture.supplyAsync(
                () -> nodes.get(node).send("PUT", path, body).status(), clients);
    }

    private static void awaitStatus(RunningNode node, String lra, String status) {
        await().atMost(TIMEOUT).until(() -> body(node.get(lra + "/status")), status::equals);
    }

    private static String body(Response response) {
        return response.response().body();
    }
}
