package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.rest.RunningNode.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Walks every route with every role against own, foreign and ownerless transactions (S25). */
@SequentialApplicationTests
@Tag("slow")
class OwnershipMatrixTest {

    private static final List<String> OUTSIDERS = List.of("client", "participant", "both");
    private static final String BRANCH = "{'branch':'1','participant':'bank','vote':'read-only'}";

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), """
                shop         client              the-token-of-shop
                bank         participant         the-token-of-bank
                client       client              the-token-of-client
                participant  participant         the-token-of-participant
                both         client,participant  the-token-of-both
                viewer       viewer              the-token-of-viewer
                operator     operator            the-token-of-operator
                """);
        node = RunningNode.start(
                directory.resolve("data"), "--concordat.security.token-file=" + tokens, RunningNode.OLD_LOG);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** The participant {@code bank} begins a transaction without an owner. */
    @ParameterizedTest
    @ValueSource(strings = {"shop", "bank"})
    void noRouteRevealsTheIdOfAHolderToOutsiders(String beganBy) {
        String lock = "held-" + beganBy;
        String id = begin(beganBy, lock);

        for (String outsider : OUTSIDERS) {
            assertThat(walk(outsider, () -> node.newId().value(), lock).values())
                    .as(outsider)
                    .noneMatch(response -> response.response().body().contains(id));
            assertThat(view(outsider, id).status()).isEqualTo(403);
        }
        for (String reader : List.of("viewer", "operator")) {
            assertThat(send(reader, "GET", "/v1/locks/" + lock, null).text("transaction"))
                    .isEqualTo(id);
        }
    }

    @ParameterizedTest
    @CsvSource({"shop,,active", "shop,commit,committed", "bank,commit,committed", "bank,abort,aborted"})
    void outsiderThatKnowsTheIdNeitherReadsNorDecides(String beganBy, @Nullable String decision, String status) {
        String lock = beganBy + decision;
        String id = begin(beganBy, lock);
        if (decision != null) {
            assertThat(send("shop", "POST", "/v1/transactions/" + id + "/" + decision, "{}")
                            .status())
                    .isEqualTo(200);
        }

        for (String outsider : OUTSIDERS) {
            Map<String, Response> responses = walk(outsider, () -> id, lock);
            assertThat(List.of("get", "commit", "abort", "enlist", "retry", "resolve"))
                    .allSatisfy(operation -> assertThat(responses)
                            .hasEntrySatisfying(
                                    operation,
                                    response -> assertThat(response.status())
                                            .as("%s by %s", operation, outsider)
                                            .isEqualTo(403)));
        }
        walk("viewer", () -> id, lock);

        for (String reader : List.of("shop", "viewer", "operator")) {
            assertThat(view(reader, id).text("status")).isEqualTo(status);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "bank", "unknown"})
    void inventedCycleAbortsNothingAndCancelsNoStatementOfAnotherParticipant(String beganBy) {
        String older = olderId();
        String id = beganBy.equals("unknown") ? node.newId().value() : begin(beganBy, "invented-" + beganBy);

        reportUntilVictim("participant", wait(id, older), wait(older, id));

        assertThat(report("bank", wait(id, olderId())).json().path("aborted")).isEmpty();
        assertThat(send("shop", "POST", "/v1/transactions/" + id + "/commit", "{'branches':[" + BRANCH + "]}")
                        .text("status"))
                .isEqualTo("committed");
    }

    @Test
    void inventedWaitDoesNotAbortATransactionThatWaitsForALock() throws Exception {
        String older = olderId();
        send("both", "PUT", "/v1/transactions/" + older + "/locks", "{'names':['bait']}");
        String id = node.newId().value();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Response> waiter = threads.submit(
                    () -> send("shop", "PUT", "/v1/transactions/" + id + "/locks", "{'names':['bait'],'wait':'50s'}"));

            assertThat(reportUntilVictim("both", wait(older, id)).response().body())
                    .contains(older)
                    .doesNotContain(id);

            assertThat(send("both", "POST", "/v1/transactions/" + older + "/abort", "{'reason':'deadlock: a cycle'}")
                            .text("reason"))
                    .isEqualTo("deadlock");
            assertThat(waiter.get().status()).isEqualTo(200);
        }
    }

    @Test
    void cycleThatAnEnlistedParticipantReportsAbortsItsVictimAndShowsOtherIdsOnlyToViewers() {
        String older = olderId();
        String id = begin("shop", "real");
        send("bank", "POST", "/v1/transactions/" + id + "/branches", BRANCH);

        reportUntilVictim("bank", wait(id, older), wait(older, id));

        assertThat(view("shop", id).text("reason")).isEqualTo("deadlock");
        assertThat(view("shop", id).response().body()).doesNotContain(older);
        assertThat(send("viewer", "GET", "/v1/deadlocks", null).response().body())
                .contains(id, older);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "participant", "both", "viewer", "operator"})
    void onlyTheOwnerSuspendsOrResumesASaga(String other) {
        String id = send("shop", "POST", "/v1/sagas", "{}").text("transaction");
        String saga = "/v1/sagas/" + id;
        String resume = "{'turn':1,'claim':'a','timeout':'1m'}";

        assertThat(send(other, "POST", saga + "/suspend", "{'turn':0}").status())
                .isEqualTo(403);
        assertThat(send("shop", "POST", saga + "/suspend", "{'turn':0}").status())
                .isEqualTo(200);
        assertThat(send(other, "POST", saga + "/resume", resume).status()).isEqualTo(403);
        assertThat(send("shop", "POST", saga + "/resume", resume).status()).isEqualTo(200);
    }

    /** Calls every operation of the API description, with a valid body if it can name a transaction or a lock. */
    private static Map<String, Response> walk(String principal, Supplier<String> ids, String lock) {
        Map<String, Response> responses = new TreeMap<>();
        node.get("/v3/api-docs")
                .json()
                .path("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, described) -> {
                    String operation = described.path("operationId").asString();
                    String id = ids.get();
                    String target = (path.equals("/v1/lock") ? path + "?name={name}" : path)
                            .replace("{id}", id)
                            .replace("{name}", lock)
                            .replaceAll("\\{\\w+}", "1");
                    if (operation.startsWith("releaseLock")) {
                        target += (target.contains("?") ? "&" : "?") + "token=1";
                    }
                    String body = switch (operation) {
                        case "enlist" -> BRANCH;
                        case "commits" -> "{'commits':[{'transaction':'" + id + "','branches':[" + BRANCH + "]}]}";
                        case "outcomes" -> "{'inquiries':[{'transaction':'" + id + "','branch':'1','expired':true}]}";
                        case "acquireTransactionLocks" -> "{'names':['" + lock + "']}";
                        default -> operation.startsWith("acquireLock") ? "{'holder':'h','ttl':'1s'}" : null;
                    };
                    Response response = send(principal, method.toUpperCase(Locale.ROOT), target, body);
                    assertThat(body != null && response.status() == 400)
                            .as(response.response().body())
                            .isFalse();
                    responses.put(operation, response);
                }));
        return responses;
    }

    private static String begin(String principal, String lock) {
        String id = node.newId().value();
        assertThat(send(
                                principal,
                                "PUT",
                                "/v1/transactions/" + id + "/locks",
                                "{'names':['" + lock + "'],'timeout':'10m'}")
                        .status())
                .isEqualTo(200);
        return id;
    }

    private static String olderId() {
        return node.idAt(System.currentTimeMillis() - 1_000).value();
    }

    private static String wait(String waiter, String holder) {
        return "{'wait':'1','transaction':'%s','holder':{'transaction':'%s'}}".formatted(waiter, holder);
    }

    private static Response reportUntilVictim(String principal, String... waits) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(40))
                .until(
                        () -> report(principal, waits),
                        response -> !response.json().path("aborted").isEmpty());
    }

    private static Response report(String principal, String... waits) {
        return send(
                principal,
                "POST",
                "/v1/waits",
                "{'participant':'%s','instance':'i','waits':[%s]}".formatted(principal, String.join(",", waits)));
    }

    private static Response view(String principal, String id) {
        return send(principal, "GET", "/v1/transactions/" + id, null);
    }

    private static Response send(String principal, String method, String path, @Nullable String body) {
        return node.send(
                method,
                path,
                body == null ? null : body.replace('\'', '"'),
                "Authorization",
                "Bearer the-token-of-" + principal,
                "Content-Type",
                "application/json");
    }
}
