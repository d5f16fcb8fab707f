package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests over HTTP which principal may act on which transaction. */
@SequentialApplicationTests
@Tag("slow")
class PrincipalsTest {

    private static final String LIST =
            "{\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\"}],"
                    + "\"await\":\"decision\"}";

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(directory.resolve("tokens"), """
                shop    client              token-of-shop-1234
                rival   client              token-of-rival-1234
                bank-a  client,participant  token-of-bank-a-1234
                bank-b  participant         token-of-bank-b-1234
                alice   operator            token-of-alice-1234
                bob     viewer              token-of-bob-1234
                """);
        node = RunningNode.start(
                directory.resolve("data"),
                "--concordat.security.token-file=" + directory.resolve("tokens"),
                "--concordat.security.token=the-shared-token");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Response as(String principal, String method, String path, @Nullable String body) {
        String token = principal.equals("anyone") ? "the-shared-token" : "token-of-" + principal + "-1234";
        return node.send(method, path, body, "Authorization", "Bearer " + token, "Content-Type", "application/json");
    }

    private static String begun(String principal) {
        Response begun = as(principal, "POST", "/v1/transactions", "{}");
        assertThat(begun.status()).as(begun.response().body()).isEqualTo(201);
        return "/v1/transactions/" + begun.text("transaction");
    }

    @Test
    void onlyTheOwnerDecidesAndReadsATransaction() {
        String transaction = begun("shop");

        for (String other : List.of("rival", "bank-a", "bank-b", "bob", "anyone")) {
            for (String call : List.of("/commit", "/abort")) {
                Response response = as(other, "POST", transaction + call, LIST.replace(",\"await\":\"decision\"", ""));
                assertThat(response.slug()).as(other + call).isEqualTo("forbidden");
            }
        }
        assertThat(as("rival", "GET", transaction, null).slug()).isEqualTo("forbidden");
        assertThat(as("bob", "GET", transaction, null).status()).isEqualTo(200);
        assertThat(as("alice", "GET", transaction, null).status()).isEqualTo(200);
        assertThat(as("shop", "GET", transaction, null).text("status")).isEqualTo("active");
        assertThat(as("shop", "POST", transaction + "/abort", null).status()).isEqualTo(200);
    }

    @Test
    void firstPrincipalToCommitABranchListOwnsTheTransaction() {
        String transaction = "/v1/transactions/" + node.newId();

        assertThat(as("shop", "POST", transaction + "/commit", LIST).status()).isEqualTo(200);
        assertThat(as("rival", "POST", transaction + "/commit", LIST).slug()).isEqualTo("forbidden");
        assertThat(as("anyone", "POST", transaction + "/commit", LIST).slug()).isEqualTo("forbidden");
        assertThat(as("shop", "POST", transaction + "/commit", LIST).status()).isEqualTo(200);
    }

    @Test
    void operatorDecidesAnotherPrincipalsTransactionAndIsRecorded() {
        String transaction = begun("shop");
        Queue<Command.OfOperator> actions = node.operatorActions();

        assertThat(as("alice", "POST", transaction + "/abort", "{\"reason\":\"stuck\"}")
                        .status())
                .isEqualTo(200);
        Awaitility.await().atMost(Duration.ofSeconds(10)).until(() -> !actions.isEmpty());
        assertThat(actions)
                .containsExactly(new Command.RecordAction(
                        "alice", "abort", transaction.replace("/v1/transactions/", ""), "stuck"));
    }

    @Test
    void onlyOperatorsCreateRestorePoints() {
        String body = "{\"participants\":[\"absent\"],\"restorePoint\":\"nightly\"}";

        assertThat(as("shop", "POST", "/v1/cuts", body).slug()).isEqualTo("forbidden");
        assertThat(as("alice", "POST", "/v1/cuts", body).slug()).isEqualTo("cut-unavailable");
    }

    @Test
    void participantActsOnlyUnderItsOwnName() {
        String lease = "{\"url\":\"" + ClosedPort.URL + "\"}";
        assertThat(as("bank-b", "PUT", "/v1/participants/bank-b/instances/i1", lease)
                        .status())
                .isEqualTo(200);
        assertThat(as("bank-a", "PUT", "/v1/participants/bank-a/instances/i1", lease)
                        .status())
                .isEqualTo(200);
        assertThat(as("bank-b", "PUT", "/v1/participants/bank-a/instances/i1", lease)
                        .slug())
                .isEqualTo("forbidden");
        assertThat(as("bank-b", "DELETE", "/v1/participants/bank-a/instances/i1", null)
                        .slug())
                .isEqualTo("forbidden");

        String poll = "{\"participant\":\"bank-a\",\"channel\":\"i1\",\"slot\":0}";
        assertThat(as("bank-a", "POST", "/v1/polls", poll).status()).isEqualTo(200);
        assertThat(as("bank-b", "POST", "/v1/polls", poll).slug()).isEqualTo("forbidden");
        assertThat(as("bank-b", "POST", "/v1/waits", "{\"participant\":\"bank-a\",\"instance\":\"s\"}")
                        .slug())
                .isEqualTo("forbidden");

        String result = "{\"id\":\"c\",\"participant\":\"bank-a\",\"snapshots\":[],\"clusters\":[]}";
        assertThat(as("bank-a", "POST", "/v1/cut-results", result).status()).isEqualTo(200);
        assertThat(as("bank-b", "POST", "/v1/cut-results", result).slug()).isEqualTo("forbidden");

        JsonNode seen = as("bank-b", "GET", "/v1/participants", null).json().path("participants");
        assertThat(seen.valueStream().map(each -> each.path("participant").asString("")))
                .containsExactly("bank-b");
    }

    @Test
    void participantInquiresOnlyAboutItsOwnBranches() {
        String id = node.newId().value();
        assertThat(as("shop", "POST", "/v1/transactions/" + id + "/commit", LIST)
                        .status())
                .isEqualTo(200);

        assertThat(outcome("bank-a", id, "")).isEqualTo("commit");
        assertThat(outcome("bank-a", id, ",\"participant\":\"bank-a\"")).isEqualTo("commit");
        assertThat(outcome("bank-b", id, "")).isEqualTo("abort");
        assertThat(outcome("bank-b", id, ",\"participant\":\"bank-a\"")).isEqualTo("forbidden");
    }

    private static String outcome(String principal, String id, String more) {
        Response response = as(
                principal,
                "POST",
                "/v1/outcomes",
                "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\"" + more + "}]}");
        return response.status() == 200
                ? response.json().path("outcomes").path(0).path("outcome").asString("")
                : response.slug();
    }

    @Test
    void participantEnlistsItsOwnBranch() {
        String branches = begun("shop") + "/branches";

        assertThat(as("bank-b", "POST", branches, "{\"branch\":\"1\",\"participant\":\"bank-b\"}")
                        .status())
                .isEqualTo(201);
        assertThat(as("anyone", "POST", branches, "{\"branch\":\"3\",\"participant\":\"ledger\"}")
                        .status())
                .isEqualTo(201);
        assertThat(as("bank-b", "POST", branches, "{\"branch\":\"2\",\"participant\":\"bank-a\"}")
                        .slug())
                .isEqualTo("forbidden");
        assertThat(as("rival", "POST", branches, "{\"branch\":\"2\",\"participant\":\"bank-a\"}")
                        .slug())
                .isEqualTo("forbidden");
    }

    @Test
    void newTokenTakesEffectWithoutARestart() throws IOException {
        Path tokens = directory.resolve("tokens");
        assertThat(as("carol", "GET", "/v1/cluster", null).status()).isEqualTo(401);

        Files.writeString(tokens, "carol viewer token-of-carol-1234\n", StandardOpenOption.APPEND);
        Awaitility.await()
                .atMost(Duration.ofSeconds(10))
                .until(() -> as("carol", "GET", "/v1/cluster", null).status() == 200);
        assertThat(as("shop", "GET", "/v1/cluster", null).status()).isEqualTo(200);
    }
}
