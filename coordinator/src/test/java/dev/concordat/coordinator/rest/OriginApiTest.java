package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OriginHeader;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests that a record has its transaction's name, its initiator and the cause of an abort. */
@SequentialApplicationTests
@Tag("slow")
class OriginApiTest {

    private static final String PLACE = "\"Orders.place\";initiator=\"orders\"";
    private static final String BRANCHES =
            "\"branches\":[{\"branch\":\"1\",\"participant\":\"stock\",\"vote\":\"prepared\"}]";
    private static final String COMMIT = "{" + BRANCHES + ",\"await\":\"decision\"}";

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(directory, RunningNode.OLD_LOG);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static RunningNode.Response send(String method, String path, String body, String origin) {
        return node.send(method, path, body, "Content-Type", "application/json", OriginHeader.NAME, origin);
    }

    private static RunningNode.Response post(TransactionId id, String action, String body, String origin) {
        return send("POST", "/v1/transactions/" + id + "/" + action, body, origin);
    }

    private static String originOf(Object id) {
        RunningNode.Response view = node.get("/v1/transactions/" + id);
        return view.text("name") + " in " + view.text("initiator");
    }

    @Test
    void searchFindsACommitByItsName() {
        TransactionId id = node.newId();
        post(id, "commit", COMMIT, "\"Zo%C3%AB+%3Cb%3E\";initiator=\"orders\"");

        JsonNode items =
                node.get("/v1/transactions?name=Zo%C3%AB+%3Cb%3E").json().path("items");
        assertThat(items.valueStream().map(item -> item.path("transaction").asString()))
                .containsExactly(id.value());
        assertThat(originOf(id)).isEqualTo("Zo\u00eb <b> in orders");
    }

    @Test
    void eachCommitOfABatchHasItsOwnOrigin() {
        TransactionId[] ids = {node.newId(), node.newId(), node.newId()};
        String commit = "{\"transaction\":\"%s\"," + BRANCHES + "}";
        String body = ("{\"commits\":[" + String.join(",", commit, commit, commit) + "]}").formatted((Object[]) ids);

        send("POST", "/v1/commits", body, PLACE + ";commits=\"2\", \"cancel\";initiator=\"shop\";commits=\"0\"");

        assertThat(ids)
                .extracting(OriginApiTest::originOf)
                .containsExactly("cancel in shop", " in ", "Orders.place in orders");
    }

    @Test
    void badNameDoesNotFailACommit() {
        TransactionId unreadable = node.newId();
        TransactionId unprintable = node.newId();

        assertThat(post(unreadable, "commit", COMMIT, "\"place;initiator").status())
                .isEqualTo(200);
        assertThat(post(unprintable, "commit", COMMIT, "\"a%00%0A" + "b".repeat(2_000) + "\";initiator=\"%1B\"")
                        .status())
                .isEqualTo(200);
        assertThat(originOf(unreadable)).isEqualTo(" in ");
        assertThat(originOf(unprintable)).isEqualTo("a??" + "b".repeat(97) + " in ?");
    }

    @Test
    void abortHasItsOriginAndItsReasonOnce() {
        TransactionId id = node.newId();

        RunningNode.Response view = post(id, "abort", "{\"reason\":\"requested: the work failed\"}", PLACE);

        assertThat(originOf(id)).isEqualTo("Orders.place in orders");
        assertThat(view.text("cause")).isEqualTo("the work failed");
        assertThat(view.json().path("timeline").path(0).path("detail").asString())
                .isEqualTo("requested: the work failed");
    }

    @Test
    void failedVotingRoundKeepsTheOriginAndNamesTheParticipant() {
        TransactionId id = node.newId();
        String body = "{\"timeout\":\"PT0.2S\",\"branches\":[{\"branch\":\"1\",\"participant\":\"stock\"}]}";

        assertThat(post(id, "commit", body, PLACE).text("detail")).startsWith("Participant stock ");
        assertThat(node.get("/v1/transactions/" + id).text("cause"))
                .startsWith("stock ")
                .contains("vote");
        assertThat(originOf(id)).isEqualTo("Orders.place in orders");
    }

    @Test
    void laterRequestNamesTheVictimOfADeadlockOnce() {
        TransactionId older = node.idAt(System.currentTimeMillis() - 1);
        TransactionId victim = node.newId();
        node.lockInOppositeOrder(older, victim);
        await().until(() ->
                node.get("/v1/transactions/" + victim).text("status").equals("aborted"));

        RunningNode.Response view = post(victim, "abort", "{\"reason\":\"requested: the work failed\"}", PLACE);
        post(victim, "abort", "{}", "\"other\";initiator=\"shop\"");

        assertThat(originOf(victim)).isEqualTo("Orders.place in orders");
        assertThat(view.text("cause")).startsWith("deadlock: ");
    }

    @Test
    void abortsOfOperatorsAndInquiriesTakeTheOriginFromAnEndedReport() {
        TransactionId byOperator = node.newId();
        TransactionId byInquiry = node.newId();
        String report = "{\"participant\":\"stock\",\"instance\":\"i-1\",\"transactions\":[%s]}";
        String open = "{\"transaction\":\"%s\",\"initiator\":\"orders\",\"name\":\"Orders.place\",\"holders\":[]}";
        node.post("/v1/undecided", report.formatted(open.formatted(byOperator) + "," + open.formatted(byInquiry)));
        node.post("/v1/undecided", report.formatted(""));

        node.post("/v1/transactions/" + byOperator + "/abort", "{}");
        node.post(
                "/v1/outcomes",
                "{\"inquiries\":[{\"transaction\":\"" + byInquiry + "\",\"branch\":\"1\",\"expired\":true}]}");

        assertThat(originOf(byOperator)).isEqualTo("Orders.place in orders");
        assertThat(originOf(byInquiry)).isEqualTo("Orders.place in orders");
    }

    @Test
    void abortOfAPlainCallerIgnoresThePlaceholderInAReport() {
        String id = node.post("/v1/transactions", "{}").text("transaction");
        node.post("/v1/undecided", """
                {"participant":"stock","instance":"i-2","transactions":[
                {"transaction":"%s","initiator":"a REST caller","name":"unnamed","holders":[]}]}""".formatted(id));

        node.post("/v1/transactions/" + id + "/abort", "{}");

        assertThat(originOf(id)).isEqualTo(" in ");
    }

    @Test
    void sagaKeepsItsNameAndTheServiceThatBeganIt() {
        TransactionId id = node.newId();

        send("PUT", "/v1/sagas/" + id, "{\"name\":\"trip\"}", PLACE);
        post(id, "abort", "{}", "\"resume\";initiator=\"shop\"");

        assertThat(originOf(id)).isEqualTo("trip in orders");
    }

    @Test
    void holderOfALockKeepsItsOriginAtItsDeadline() {
        TransactionId id = node.newId();

        send("PUT", "/v1/transactions/" + id + "/locks", "{\"names\":[\"z\"],\"timeout\":\"PT0.1S\"}", PLACE);
        await().until(() -> node.get("/v1/transactions/" + id).text("reason").equals("deadline-passed"));

        assertThat(originOf(id)).isEqualTo("Orders.place in orders");
    }
}
