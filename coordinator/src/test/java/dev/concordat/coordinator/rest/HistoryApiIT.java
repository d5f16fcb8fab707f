package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node's history API, including while the history database is down. */
@SequentialApplicationTests
@Timeout(300)
@Tag("slow")
class HistoryApiIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private RunningNode start(Database database, String... more) {
        String[] arguments = new String[3 + more.length];
        arguments[0] = "--concordat.history.url=" + database.url();
        arguments[1] = "--concordat.history.username=" + database.user();
        arguments[2] = "--concordat.history.password=" + database.password();
        System.arraycopy(more, 0, arguments, 3, more.length);
        return RunningNode.start(directory, arguments);
    }

    private static String commit(RunningNode node) {
        String begun = node.post("/v1/transactions", "{\"name\":\"order\"}").text("transaction");
        Response committed = node.post(
                "/v1/transactions/" + begun + "/commit",
                "{\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"read-only\"}]}");
        assertThat(committed.text("status")).isEqualTo("committed");
        return begun;
    }

    @Test
    void responseForAForgottenTransactionLinksToItsHistory() {
        try (LocalPostgres server = LocalPostgres.start()) {
            Database database = server.createDatabase();
            server.stop();
            try (RunningNode node = start(database, "--concordat.max-lifetime=PT10S")) {
                String id = commit(node);
                assertRespondsWithoutDatabase(node);
                server.restart();
                await().atMost(TIMEOUT)
                        .until(() -> node.get("/v1/history/" + id).status() == 200);
                assertThat(node.get("/actuator/health")
                                .json()
                                .at("/components/history/status")
                                .asString())
                        .isEqualTo("UP");
                await().atMost(TIMEOUT)
                        .until(() -> node.get("/v1/transactions/" + id).status() == 410);
                assertLinksToHistory(node, id);
                assertOperatorActions(node);
            }
        }
    }

    /** A graceful shutdown truncates the log, so data stored only in the log is lost. */
    @Test
    void operatorActionsDuringADatabaseOutageAreWrittenAfterARestart() {
        try (LocalPostgres server = LocalPostgres.start()) {
            Database database = server.createDatabase();
            server.stop();
            try (RunningNode node = start(database)) {
                transferLeadership(node);
            }
            server.restart();
            try (RunningNode node = start(database)) {
                awaitTransfer(node);
            }
        }
    }

    private static void assertRespondsWithoutDatabase(RunningNode node) {
        Response away = node.get("/v1/history");
        assertThat(away.status()).isEqualTo(503);
        assertThat(away.slug()).isEqualTo("history-unavailable");
        assertThat(away.response().headers().firstValue("Retry-After")).isPresent();
        assertThat(node.get("/actuator/health/readiness").status()).isEqualTo(200);
        // The status changes when the background writer's first attempt has failed.
        Response health = await().atMost(TIMEOUT)
                .until(
                        () -> node.get("/actuator/health"),
                        found -> found.json()
                                .at("/components/history/status")
                                .asString()
                                .equals("UNKNOWN"));
        assertThat(health.text("status")).isEqualTo("UP");
    }

    private static void assertLinksToHistory(RunningNode node, String id) {
        Response forgotten = node.get("/v1/transactions/" + id);
        assertThat(forgotten.text("history")).isEqualTo("/v1/history/" + id);
        assertThat(forgotten.response().headers().firstValue("Link"))
                .contains("</v1/history/" + id + ">; rel=\"archives\"");
        Response found = node.get(forgotten.text("history"));
        assertThat(found.text("status")).isEqualTo("committed");
        assertThat(found.text("name")).isEqualTo("order");
        assertThat(found.json().at("/branches/0/participant").asString()).isEqualTo("bank-a");
        assertThat(found.text("recordedAt")).isNotEmpty();
        Response page = node.get("/v1/history?name=order&status=committed&participant=bank-a");
        assertThat(page.json().at("/items/0/transaction").asString()).isEqualTo(id);
        Response unknown = node.get("/v1/history/" + node.newId());
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.slug()).isEqualTo("transaction-unknown");
        assertThat(node.get("/actuator/prometheus").response().body())
                .contains(
                        "concordat_history_lag",
                        "concordat_history_oldest_age_seconds ",
                        "concordat_history_keep_seconds ");
    }

    /** Checks the actions on the cluster, which are recorded in no transaction. */
    private static void assertOperatorActions(RunningNode node) {
        transferLeadership(node);
        awaitTransfer(node);
    }

    private static void transferLeadership(RunningNode node) {
        String handOver = "/v1/cluster/leader?reason=maintenance";
        assertThat(node.post(handOver, "{\"node\":\"n1\"}").status()).isEqualTo(200);
    }

    private static void awaitTransfer(RunningNode node) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            Response actions = node.get("/v1/history/actions?action=hand-over");
            assertThat(actions.json().at("/items/0/subject").asString()).isEqualTo("n1");
            assertThat(actions.json().at("/items/0/reason").asString()).isEqualTo("maintenance");
            assertThat(actions.json().at("/items/0/operator").asString()).isNotEmpty();
        });
    }
}
