package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cli.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sagas through the API and the operator's commands of a running node. */
@SequentialApplicationTests
class SagaApiTest {

    private static final String STEP = "{\"branch\":\"1\",\"participant\":\"shop\",\"kind\":\"step\"}";

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(
                directory,
                "--concordat.security.operator-token=0perator-0perator",
                "--concordat.max-saga-lifetime=40d");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void beginIsIdempotentAndLimitedByMaxSagaLifetime() {
        String path = "/v1/sagas/" + node.newId();

        assertThat(node.put(path, "{\"timeout\":\"P40DT1S\"}").text("detail")).contains("concordat.max-saga-lifetime");
        RunningNode.Response first = node.put(path, "{\"timeout\":\"P40D\"}");
        RunningNode.Response repeated = node.put(path, "{}");

        assertThat(List.of(first.status(), repeated.status())).containsExactly(201, 200);
        assertThat(repeated.json()).isEqualTo(first.json());
        assertThat(first.text("saga")).isEqualTo("true");
        assertThat(Instant.parse(first.text("deadline"))).isAfter(Instant.now().plus(Duration.ofDays(39)));
    }

    @Test
    void rejectsBranchesThatDoNotFitTheTransaction() {
        String ordinary = node.post("/v1/transactions", "{}").text("transaction");
        String saga = beginSaga();

        assertThat(List.of(
                        node.put("/v1/sagas/" + ordinary, "{}"),
                        post(ordinary, "branches", STEP),
                        post(saga, "branches", "{\"branch\":\"t1.1\",\"participant\":\"shop\"}")))
                .map(RunningNode.Response::slug)
                .containsOnly("saga-conflict");
        assertThat(List.of(
                        post(saga, "commit", "{\"branches\":[" + STEP + "]}"),
                        post(saga, "branches", STEP.replace("step", "stage")),
                        post(saga, "branches", STEP.replace("}", ",\"instance\":\"i\"}"))))
                .map(RunningNode.Response::slug)
                .containsOnly("invalid-request");
        assertThat(post(saga, "commit", "{\"branches\":[]}").text("status")).isEqualTo("committed");
    }

    /** In a stored saga, such branches are its turns. */
    @ParameterizedTest
    @ValueSource(strings = {"suspended.1", "resumed.1"})
    void rejectsTheReservedBranchIds(String id) {
        String saga = beginSaga();
        String marker = "{\"branch\":\"" + id + "\",\"participant\":\"shop\",\"vote\":\"read-only\"}";

        assertThat(List.of(
                        post(saga, "branches", marker),
                        post(saga, "commit", "{\"branches\":[" + marker + "]}"),
                        node.post("/v1/sagas/" + saga + "/suspend", "{\"turn\":0,\"branches\":[" + marker + "]}")))
                .allSatisfy(response -> {
                    assertThat(response.slug()).isEqualTo("invalid-request");
                    assertThat(response.text("detail")).contains(id + " is reserved");
                });
        assertThat(node.get("/v1/sagas/" + saga).text("state")).isEqualTo("running");
        assertThat(post(saga, "abort", "{}").text("status")).isEqualTo("aborted");
    }

    @Test
    void commitConfirmsVotedStepsAndCancelsTheOthers() throws IOException {
        try (FixedResultParticipant cars = new FixedResultParticipant("done", "")) {
            String id = beginSaga();
            enlist(id, "cars", cars, "1", "2", "3");

            post(id, "commit", "{\"branches\":[{\"branch\":\"2\",\"participant\":\"cars\",\"vote\":\"prepared\"}]}");

            awaitStates(id, "aborted", "committed", "aborted");
            assertThat(node.get("/v1/transactions/" + id).text("status")).isEqualTo("committed");
            assertThat(shell("show", id)).contains("steps without a vote are cancelled");
        }
    }

    @Test
    void failedCancelOfATurnKeepsTheSagaFromResumingUntilAnOperatorActs() throws IOException {
        AtomicReference<String> result = new AtomicReference<>("hazard");
        try (FixedResultParticipant hotels = new FixedResultParticipant(result::get, "no refund")) {
            String id = beginSaga();
            String saga = "/v1/sagas/" + id;
            node.post(saga + "/suspend", "{\"turn\":0}");
            node.post(saga + "/resume", "{\"turn\":1,\"claim\":\"a\",\"timeout\":\"1m\"}");
            enlist(id, "hotels", hotels, "t1.1", "t1.2");
            node.post(saga + "/cancel-turn", "{\"turn\":1,\"claim\":\"a\"}");
            awaitStates(id, "enlisted", "hazard");

            assertThat(node.get(saga).text("state")).isEqualTo("cancelling");
            assertThat(shell("show", id)).contains("after branch t1.2", "hotels cannot cancel it", "no refund");
            assertThat(shell("resolve", id, "t1.2", "--outcome=aborted", "--reason=refunded", "--yes"))
                    .contains("Done");
            awaitStates(id, "hazard", "resolved-by-operator");
            result.set("done");
            assertThat(shell("retry", id)).contains("are sent again");

            awaitStates(id, "aborted", "resolved-by-operator");
            assertThat(node.get(saga).text("state")).isEqualTo("suspended");
            node.post("/v1/transactions/" + id + "/abort", "{}");
        }
    }

    @Test
    void failedCancelStopsTheChainUntilAnOperatorRetriesOrResolvesIt() throws IOException {
        AtomicReference<String> result = new AtomicReference<>("hazard");
        try (FixedResultParticipant flights = new FixedResultParticipant("done", "");
                FixedResultParticipant hotels = new FixedResultParticipant(result::get, "no refund")) {
            String id = beginSaga();
            enlist(id, "flights", flights, "1");
            enlist(id, "hotels", hotels, "2", "3");
            assertThat(shell("abort", id)).contains("last first");
            awaitStates(id, "enlisted", "enlisted", "hazard");

            String inquiry = "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\",\"expired\":true}]}";
            assertThat(node.post("/v1/outcomes", inquiry).response().body()).contains("pending");
            assertThat(node.get("/v1/undecided").text("branches")).isEqualTo("0");
            assertThat(node.get("/actuator/prometheus").response().body())
                    .containsPattern("concordat_sagas_blocked\\S* 1")
                    .containsPattern("concordat_sagas_compensating\\S* 1");
            assertThat(shell("show", id))
                    .contains("saga " + id, "after branch 3", "hotels cannot cancel it", "no refund")
                    .doesNotContain("delivered to flights");
            assertThat(shell("doctor")).contains("1 saga step there cannot be cancelled");

            assertThat(shell("resolve", id, "3", "--outcome=aborted", "--reason=refunded", "--yes"))
                    .contains("Done");
            awaitStates(id, "enlisted", "hazard", "resolved-by-operator");
            result.set("done");
            shell("retry", id);
            awaitStates(id, "aborted", "aborted", "resolved-by-operator");
        }
    }

    @Test
    void lockOfAnActiveSagaHasAnAgeOnlyWhileARequestWaitsForIt() throws Exception {
        String id = beginSaga();
        assertThat(node.put("/v1/transactions/" + id + "/locks", "{\"names\":[\"seat\"]}")
                        .status())
                .isEqualTo(200);
        assertThat(gauge("concordat_locks_oldest_age_seconds")).isZero();

        FutureTask<RunningNode.Response> waiter =
                new FutureTask<>(() -> node.put("/v1/locks/seat", "{\"holder\":\"h\",\"ttl\":\"1s\",\"wait\":\"2m\"}"));
        Thread.startVirtualThread(waiter);
        eventually(() -> gauge("concordat_locks_oldest_age_seconds") > 0);

        post(id, "abort", "{}");
        assertThat(waiter.get().status()).isEqualTo(200);
    }

    @Test
    void suspensionIsVisibleInTheSagasViewAndTheMetrics() {
        String id = beginSaga();
        String saga = "/v1/sagas/" + id;
        assertThat(node.get("/v1/sagas").response().body()).contains(id);
        eventually(() -> gauge("concordat_sagas_running_oldest_age_seconds") > 0);

        assertThat(node.post(saga + "/suspend", "{\"turn\":0}").status()).isEqualTo(200);
        assertThat(node.get(saga).text("state")).isEqualTo("suspended");
        assertThat(node.get("/v1/sagas").response().body()).doesNotContain(id);
        assertThat(gauge("concordat_sagas_suspended")).isOne();
        assertThat(node.get("/v1/transactions/" + id).json().path("branches")).isEmpty();

        String resume = "{\"turn\":1,\"claim\":\"a\",\"timeout\":\"5m\"}";
        assertThat(node.post(saga + "/resume", resume).status()).isEqualTo(200);
        assertThat(node.post(saga + "/resume", resume.replace("\"a", "\"b")).slug())
                .isEqualTo("saga-conflict");
        assertThat(node.get(saga).text("state")).isEqualTo("running");
        post(id, "abort", "{}");
        assertThat(node.post(saga + "/resume", resume).slug()).isEqualTo("transaction-aborted");
    }

    private static double gauge(String name) {
        return node.get("/actuator/prometheus")
                .response()
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    private static String beginSaga() {
        return node.post("/v1/sagas", "{\"timeout\":\"P2D\"}").text("transaction");
    }

    private static RunningNode.Response post(String id, String action, String body) {
        return node.post("/v1/transactions/" + id + "/" + action, body);
    }

    private static void enlist(String id, String name, FixedResultParticipant service, String... steps) {
        node.put("/v1/participants/" + name + "/instances/1", "{\"url\":\"" + service.url() + "\",\"ttl\":\"PT1H\"}");
        for (String step : steps) {
            assertThat(post(id, "branches", STEP.replace("1", step).replace("shop", name))
                            .text("kind"))
                    .isEqualTo("step");
        }
    }

    private static void awaitStates(String id, String... states) {
        eventually(() -> node.get("/v1/transactions/" + id)
                .json()
                .findValuesAsString("state")
                .equals(List.of(states)));
    }

    private static void eventually(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private static String shell(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--coordinator=" + node.base());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        Shell.run(all, Map.of("CONCORDAT_TOKEN", "0perator-0perator"), stream, stream);
        return output.toString(StandardCharsets.UTF_8);
    }
}
