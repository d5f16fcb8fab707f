package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.CoordinatorNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Aborts for silence over HTTP, on a cluster of three whose nodes receive the reports in turn. */
@SequentialApplicationTests
@Tag("slow")
class HeartbeatApiTest {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    static Path directory;

    private static List<RunningNode> nodes;
    private int turn;

    @BeforeAll
    static void start() {
        nodes = CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory).stream()
                .map(RunningNode::startUnready)
                .toList();
        nodes.forEach(node -> node.awaitReadiness(200));
    }

    @AfterAll
    static void stop() {
        nodes.forEach(RunningNode::close);
    }

    private RunningNode next() {
        return nodes.get(turn++ % nodes.size());
    }

    private static String entry(TransactionId id, String timeout) {
        return """
                {"transaction":"%s","timeout":"%s","nodes":1,"initiator":"orders","name":"Checkout.pay"}""".formatted(id, timeout);
    }

    private Response report(String running, String held) {
        return next().post("/v1/heartbeats", "{\"running\":[" + running + "],\"held\":[" + held + "]}");
    }

    private Response lock(TransactionId id, String terms) {
        return next().send(
                        "PUT",
                        "/v1/transactions/" + id + "/locks",
                        "{\"names\":[\"" + id + "\"],\"timeout\":\"5m\"}",
                        "Content-Type",
                        "application/json",
                        "Concordat-Heartbeat",
                        terms);
    }

    @Test
    void everyNodeKnowsWhichListenersHaveRun() {
        String call = "{\"transaction\":\"" + nodes.getFirst().newId() + "\",\"branch\":\"1.000a\"}";
        String query = "{\"finished\":[],\"awaited\":[" + call + "]}";
        assertThat(nodes)
                .noneMatch(node -> node.post("/v1/listeners", query)
                        .json()
                        .path("complete")
                        .asBoolean());

        next().post("/v1/listeners", "{\"finished\":[" + call + "],\"awaited\":[]}");

        assertThat(nodes)
                .allMatch(node -> node.post("/v1/listeners", query)
                        .json()
                        .path("complete")
                        .asBoolean());
    }

    @Test
    void abortsHeldAndLockingTransactionsWithoutHeartbeatsAndKeepsThoseWithThem() {
        TransactionId healthy = nodes.getFirst().newId();
        TransactionId held = nodes.getFirst().newId();
        TransactionId locking = nodes.getFirst().newId();
        String healthyEntry = entry(healthy, "PT5S");
        await().atMost(LIMIT).until(() -> lock(locking, "?1;heartbeat=6000").status() == 200);

        await().atMost(LIMIT).until(() -> {
            report(healthyEntry, "");
            return report("", healthyEntry + "," + entry(held, "PT6S"))
                            .json()
                            .path("silent")
                            .toString()
                            .contains(held.value())
                    && next().get("/v1/locks/" + locking).status() == 404;
        });

        assertThat(next().get("/v1/transactions/" + healthy).status()).isEqualTo(404);
        for (TransactionId id : List.of(held, locking)) {
            Response aborted = next().get("/v1/transactions/" + id);
            assertThat(aborted.text("reason")).isEqualTo("deadline-passed");
            assertThat(aborted.json().path("timeline").toString()).contains("initiator-silent");
            assertThat(aborted.text("cause")).startsWith("its initiator sent no heartbeat for 6 s");
        }
        assertThat(next().get("/v1/transactions/" + held).text("name")).isEqualTo("Checkout.pay");
        assertThat(next().post("/v1/transactions/" + held + "/commit", "{}").text("detail"))
                .contains("concordat.heartbeat-timeout");
        assertThat(nodes.stream()
                        .flatMap(node -> node.get("/actuator/prometheus")
                                .response()
                                .body()
                                .lines())
                        .filter(line -> line.startsWith("concordat_aborts_silent_initiator_total"))
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .sum())
                .isEqualTo(2);
    }

    @Test
    void holderReceivesARequestedAbortButNotThatOfADeadlocksVictim() {
        TransactionId lost = nodes.getFirst().newId();
        TransactionId victim = nodes.getFirst().newId();
        abort(lost, "lost-call: a call got no response");
        String expected = "{\"aborted\":[\"" + lost + "\"],\"silent\":[]}";
        // Until the cluster has raised its level, it knows neither reports nor deadlocks.
        await().atMost(LIMIT)
                .until(() -> report("", entry(lost, "PT1H")).json().toString().equals(expected));

        abort(victim, "deadlock: a cycle");

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(report("", entry(lost, "PT1H") + "," + entry(victim, "PT1H"))
                                .json())
                        .hasToString(expected));
    }

    private void abort(TransactionId id, String reason) {
        await().atMost(LIMIT)
                .until(() -> next().post("/v1/transactions/" + id + "/abort", "{\"reason\":\"" + reason + "\"}")
                                .status()
                        == 200);
    }

    @Test
    void rejectsATimeoutThatWouldAbortHealthyTransactions() {
        TransactionId id = nodes.getFirst().newId();

        assertThat(report(entry(id, "PT2.999S"), "").text("detail")).contains("running[0].timeout", "from 3 s");
        assertThat(lock(id, "?1;heartbeat=2999").text("detail")).contains("Concordat-Heartbeat", "3000");
    }
}
