package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cli.Shell;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OperatorHeader;
import dev.concordat.protocol.internal.OriginHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the API and the command line show of labels, steps and operator actions, on a node without tokens or a history. */
@SequentialApplicationTests
@Tag("slow")
class OperatorViewsApiTest {

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static RunningNode.Response post(Object id, String action, String body, String... headers) {
        List<String> all = new ArrayList<>(List.of("Content-Type", "application/json"));
        all.addAll(List.of(headers));
        return node.send("POST", "/v1/transactions/" + id + "/" + action, body, all.toArray(String[]::new));
    }

    private static List<String> found(String query) {
        return node.get("/v1/transactions?" + query).json().path("items").findValuesAsString("transaction");
    }

    private static List<String> results(String query) {
        return node.get("/v1/actions?" + query)
                .json()
                .path("items")
                .valueStream()
                .map(item -> item.path("action").asString() + " "
                        + item.path("result").asString())
                .toList();
    }

    private static String shell(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--coordinator=" + node.base());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        Shell.run(all, Map.of(), stream, stream);
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void searchToleratesCaseBlanksAndQuotes() {
        TransactionId id = node.newId();
        post(
                id,
                "commit",
                "{\"await\":\"decision\",\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\"}]}",
                OriginHeader.NAME,
                "\"pay\";initiator=\"shop\";label=\"Order+%1B1\"");

        assertThat(List.of(
                        "label=order+%3F1",
                        "label=%E2%80%9COrder+%1B1%E2%80%9D+", "participant=Bank-A", "participant=bank-a+"))
                .map(OperatorViewsApiTest::found)
                .containsOnly(List.of(id.value()));
        assertThat(found("label=order")).isEmpty();
        assertThat(shell("show", "\"" + id + "\"")).contains("Label: Order ?1");
        assertThat(shell("list", "--label=order ?1")).contains(id.value(), "Order ?1");
    }

    @Test
    void beginTakesALabelUpToItsLimit() {
        String longest = "x".repeat(100);

        assertThat(node.post("/v1/transactions", "{\"label\":\"" + longest + "\"}")
                        .text("label"))
                .isEqualTo(longest);
        assertThat(node.post("/v1/transactions", "{\"label\":\"" + longest + "x\"}")
                        .text("detail"))
                .contains("label", "100");
        assertThat(node.post("/v1/sagas", "{\"label\":\"a\\u001b[2J\"}").status())
                .isEqualTo(400);
    }

    @Test
    void suspendedSagaShowsItsStepsByNameAndState() {
        String id = node.post("/v1/sagas", "{\"label\":\"trip-1\"}").text("transaction");
        String step = "{\"branch\":\"%s\",\"participant\":\"flights\",\"kind\":\"step\",\"name\":\"%s\"}";
        assertThat(post(id, "branches", step.formatted("1", "hold-seat")).text("stepState"))
                .isEqualTo("started");
        post(id, "branches", step.formatted("2", "upgrade"));
        assertThat(found("status=suspended")).isEmpty();

        node.post(
                "/v1/sagas/" + id + "/suspend",
                "{\"turn\":0,\"branches\":[{\"branch\":\"1\",\"participant\":\"flights\",\"vote\":\"prepared\"}]}");

        assertThat(List.of(found("status=suspended"), found("status=active&label=trip-1")))
                .containsOnly(List.of(id));
        assertThat(node.get("/v1/transactions/" + id).text("status")).isEqualTo("active");
        assertThat(shell("show", id))
                .contains("SUSPENDED")
                .containsPattern("hold-seat \\(1\\) +flights +- +done")
                .containsPattern("upgrade \\(2\\) +flights +- +failed")
                .doesNotContain("prepared");
        assertThat(shell("list", "--status=suspended")).containsPattern(id + " +suspended");
    }

    @Test
    void operatorsAbortOfAnOpenTransactionNamesTheOperatorAndItsParticipants() {
        TransactionId id = node.newId();
        node.post("/v1/undecided", """
                {"participant": "trips", "instance": "a", "transactions": [{"transaction": "%s", "initiator": "trips",
                 "name": "book", "label": "trip-2", "holders": ["flights/b"]}]}""".formatted(id));
        assertThat(shell("list", "--label=trip-2")).startsWith("Still open: " + id);
        assertThat(shell("list", "--label=trip-2", "--status=committed"))
                .contains("No transaction matches", "A label must match as a whole")
                .doesNotContain(id.toString());

        RunningNode.Response aborted = post(id, "abort", "{\"reason\":\"stuck\"}");
        post(id, "abort", "{\"reason\":\"stuck\"}");
        post(id, "abort", "{\"branches\":[{\"branch\":\"1\",\"participant\":\"hotels\"}]}");

        assertThat(aborted.text("cause")).isEqualTo("aborted by anyone at 127.0.0.1: stuck");
        assertThat(found("label=trip-2&participant=flights")).containsExactly(id.value());
        assertThat(shell("show", id.value())).contains("Had work at: flights, hotels");
        assertThat(results("transaction=%22" + id + "%22")).containsExactly("abort done");
        assertThat(shell("actions")).containsPattern("anyone at 127.0.0.1 +abort " + id + " +done +stuck");
    }

    @Test
    void applicationsAbortIsNoOperatorAction() {
        String own = node.post("/v1/transactions", "{}").text("transaction");
        String other = node.post("/v1/transactions", "{}").text("transaction");

        assertThat(post(own, "abort", "{}").json().has("abortedBy")).isFalse();
        shell("abort", other);

        assertThat(results("transaction=" + own)).isEmpty();
        assertThat(results("transaction=" + other)).containsExactly("abort done");
    }

    @Test
    void refusedActionsAreNotListedAsDone() {
        String id = node.post("/v1/transactions", "{}").text("transaction");
        post(id, "commit", "{\"branches\":[]}");

        post(id, "abort", "{}", OperatorHeader.NAME, "true");
        post(id, "retry", "{}");
        post(id, "branches/1/resolve", "{\"outcome\":\"aborted\",\"reason\":\"gone\"}");
        node.send("DELETE", "/v1/cluster/members/n9", null);

        assertThat(results("transaction=" + id))
                .containsExactlyInAnyOrder("abort refused", "retry unchanged", "resolve refused");
        assertThat(results("action=remove-member")).containsExactly("remove-member refused");
    }

    @Test
    void backupSnapshotAndReleaseAreRecorded(@TempDir Path backups) throws IOException, InterruptedException {
        String token =
                node.put("/v1/locks/job", "{\"holder\":\"a\",\"ttl\":\"PT1M\"}").text("token");

        node.send("DELETE", "/v1/locks/job?token=" + token, null, OperatorHeader.NAME, "true");
        node.send("POST", "/v1/cluster/snapshots", null);
        node.downloadBackup(backups.resolve("backup"));

        assertThat(results("limit=200")).containsOnlyOnce("release-lock done", "snapshot done", "backup done");
    }
}
