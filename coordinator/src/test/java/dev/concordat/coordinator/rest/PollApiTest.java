package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.CoordinatorNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tests delivery by polling on three nodes, as an instance in any language uses it. */
@SequentialApplicationTests
@Tag("slow")
class PollApiTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<RunningNode> NODES = new ArrayList<>();
    private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();

    @BeforeAll
    static void start(@TempDir Path directory) {
        for (CoordinatorNode member : CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory)) {
            NODES.add(RunningNode.startUnready(member));
        }
        await().atMost(TIMEOUT)
                .until(() -> NODES.stream()
                        .allMatch(node -> node.log().applied().nodes().level() == FeatureLevels.supported()));
    }

    @AfterAll
    static void stop() {
        NODES.forEach(RunningNode::close);
        THREADS.shutdownNow();
    }

    private static RunningNode leader() {
        return await().atMost(TIMEOUT)
                .until(
                        () -> NODES.stream()
                                .filter(node -> node.log().status().ready())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static RunningNode follower(int which) {
        RunningNode leader = leader();
        return NODES.stream().filter(node -> !node.equals(leader)).toList().get(which);
    }

    private static Response register(String participant, String instance, String... databases) {
        String named = Arrays.stream(databases)
                .map(id -> "{\"id\":\"%s\",\"name\":\"database-%s\"}".formatted(id, id))
                .collect(Collectors.joining(","));
        return leader().put(
                        "/v1/participants/" + participant + "/instances/" + instance,
                        "{\"channel\":\"%s\",\"ttl\":\"PT5M\",\"databases\":[%s]}".formatted(instance, named));
    }

    private static String pollBody(String participant, String instance) {
        return "{\"participant\":\"%s\",\"channel\":\"%s\",\"slot\":0,\"timeout\":\"PT1S\"}"
                .formatted(participant, instance);
    }

    private static JsonNode nextOrder(RunningNode at, String participant, String instance) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> at.post(PollRequest.PATH, pollBody(participant, instance))
                                .json()
                                .path("order"),
                        JsonNode::isObject);
    }

    private static void report(RunningNode at, String participant, String instance, JsonNode order, String result) {
        JsonNode branch = order.path("branches").path(0);
        Response taken = at.post(PollRequest.PATH, """
                {"participant":"%s","channel":"%s","slot":0,"order":%s,"results":[{"transaction":%s,"branch":%s,"result":"%s"}]}
                """.formatted(
                participant, instance, order.path("id"), branch.path("transaction"), branch.path("branch"), result));
        assertThat(taken.status()).isEqualTo(200);
    }

    private static TransactionId commit(String participant, String branch) {
        TransactionId id = leader().newId();
        Response decided = leader().post("/v1/transactions/" + id + "/commit", """
                {"await":"decision","branches":[{"branch":"%s","participant":"%s","vote":"prepared"}]}
                """.formatted(branch, participant));
        assertThat(decided.text("decision")).isEqualTo("commit");
        return id;
    }

    private static void awaitCommitted(TransactionId id) {
        await().atMost(TIMEOUT)
                .until(() ->
                        leader().get("/v1/transactions/" + id).text("status").equals("committed"));
    }

    @Test
    void aVotingRoundOnOneFollowerReachesAnInstanceThatPollsAtAnother() throws Exception {
        assertThat(register("clinic", "i1").text("channel")).isEqualTo("i1");
        TransactionId id = leader().newId();
        Future<Response> decided = THREADS.submit(() -> follower(0).post("/v1/transactions/" + id + "/commit", """
                {"await":"decision","branches":[{"branch":"1","participant":"clinic","instance":"i1"}]}
                """));

        JsonNode prepare = nextOrder(follower(1), "clinic", "i1");
        assertThat(prepare.path("action").asString()).isEqualTo("prepare");
        assertThat(prepare.path("instance").asString()).isEqualTo("i1");
        assertThat(prepare.path("coordinator").asString()).isEqualTo("concordat");
        report(follower(0), "clinic", "i1", prepare, "prepared");
        assertThat(decided.get().text("decision")).isEqualTo("commit");

        JsonNode commit = nextOrder(follower(1), "clinic", "i1");
        assertThat(commit.path("action").asString()).isEqualTo("commit");
        report(leader(), "clinic", "i1", commit, "done");
        awaitCommitted(id);
    }

    @ParameterizedTest
    @CsvSource({"00000000000000ff, commit", "00000000000000fe, abort"})
    void aFollowerComparesTheReceiptsOfARelayedVote(String sum, String action) throws Exception {
        String participant = "receipts-" + action;
        register(participant, "i1");
        TransactionId id = leader().newId();
        String body =
                "{\"await\":\"decision\",\"branches\":[{\"branch\":\"1\",\"participant\":\"%s\",\"instance\":\"i1\"}]}"
                        .formatted(participant);
        String[] headers = {"Content-Type", "application/json", "Concordat-Receipts", "\"1\";sum=\"00000000000000ff\""};
        String path = "/v1/transactions/" + id + "/commit";
        Future<Response> decided = THREADS.submit(() -> follower(0).send("POST", path, body, headers));

        JsonNode prepare = nextOrder(follower(1), participant, "i1");
        follower(1).post(PollRequest.PATH, """
                {"participant":"%s","channel":"i1","slot":0,"order":%s,
                 "results":[{"transaction":"%s","branch":"1","result":"prepared","detail":"receipts=%s"}]}
                """.formatted(participant, prepare.path("id"), id, sum));

        for (Response response : List.of(decided.get(), leader().send("POST", path, body, headers))) {
            assertThat(response.status()).isEqualTo(action.equals("commit") ? 200 : 409);
            assertThat(response.json().path("detail").asString("").startsWith("lost-call: "))
                    .isEqualTo(action.equals("abort"));
        }
        JsonNode order = nextOrder(follower(1), participant, "i1");
        assertThat(order.path("action").asString()).isEqualTo(action);
        report(leader(), participant, "i1", order, "done");
    }

    @Test
    void aNewLeaderDeliversAnOrderThatTheOldOneGotNoResultsFor() {
        register("shop", "i1");
        TransactionId id = commit("shop", "1");
        JsonNode first = nextOrder(follower(0), "shop", "i1");
        RunningNode old = leader();

        String next = follower(1).get("/v1/cluster").text("node");
        assertThat(old.post("/v1/cluster/leader", "{\"node\":\"" + next + "\"}").status())
                .isEqualTo(200);
        JsonNode second = nextOrder(old, "shop", "i1");

        assertThat(second.path("branches")).isEqualTo(first.path("branches"));
        assertThat(second.path("id")).isNotEqualTo(first.path("id"));
        report(old, "shop", "i1", second, "done");
        awaitCommitted(id);
    }

    @Test
    void anOrderIsNotSentToAConnectionThatTheClientClosed() throws IOException {
        register("depot", "i1");
        String body = pollBody("depot", "i1").replace("PT1S", "PT10S");
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), follower(0).port())) {
            socket.getOutputStream()
                    .write(
                            ("POST /v1/polls HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: "
                                            + body.length() + "\r\n\r\n" + body)
                                    .getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            TransactionId id = commit("depot", "1");

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 200")
                    .doesNotContain(id.value());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(leader().get("/v1/transactions/" + id)
                                    .json()
                                    .at("/branches/0/lastError")
                                    .asString(""))
                            .contains("not polling"));
            report(leader(), "depot", "i1", nextOrder(leader(), "depot", "i1"), "done");
            awaitCommitted(id);
        }
    }

    @Test
    void rejectsAnInstanceThatSharesNoDatabaseWithARunningOne() {
        register("ledger", "i1", "daaaaa");

        Response rejected = register("ledger", "i2", "dbbbbb");

        assertThat(rejected.slug()).isEqualTo("database-conflict");
        assertThat(rejected.text("detail")).contains("i1", "database-daaaaa", "i2", "database-dbbbbb");
        assertThat(leader().send("DELETE", "/v1/participants/ledger/instances/i1", null)
                        .status())
                .isEqualTo(204);
        assertThat(register("ledger", "i2", "dbbbbb").status()).isEqualTo(200);
    }

    @Test
    void anOrderGoesOnlyToAnInstanceThatHasItsDatabase() {
        register("stock", "i1", "daaaaa");
        assertThat(register("stock", "i2", "daaaaa", "dbbbbb").status()).isEqualTo(200);
        Future<JsonNode> without = THREADS.submit(() -> nextOrder(leader(), "stock", "i1"));

        for (int i = 0; i < 4; i++) {
            TransactionId id = commit("stock", "1.dbbbbb");
            report(leader(), "stock", "i2", nextOrder(leader(), "stock", "i2"), "done");
            awaitCommitted(id);
        }

        assertThat(without.cancel(true))
                .as("the instance without that database is still waiting")
                .isTrue();
    }

    @Test
    void rejectsSlotsAndTimeoutsBeyondTheLimits() {
        assertThat(leader().post(PollRequest.PATH, pollBody("shop", "i1").replace(":0", ":32"))
                        .text("detail"))
                .contains("slot", "0 to 31");
        assertThat(leader().post(PollRequest.PATH, pollBody("shop", "i1").replace("PT1S", "PT11S"))
                        .status())
                .isEqualTo(400);
    }
}
