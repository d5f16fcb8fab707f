package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@SequentialApplicationTests
class LraApiTest {

    private static final String BASE = "http://balancer.example/lra-coordinator";
    private static final String DATA = "Narayana-LRA-Participant-Data";
    private static final String VERSION = "Narayana-LRA-API-version";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static RunningNode node;

    @AutoClose
    private final LraParticipantServer service;

    LraApiTest() throws IOException {
        service = new LraParticipantServer();
    }

    @BeforeAll
    static void startNode() throws IOException {
        node = startNodeWith("--concordat.lra.enabled=true");
    }

    private static RunningNode startNodeWith(String... arguments) throws IOException {
        Files.writeString(directory.resolve("tokens"), """
                shop client,participant token-of-principal-shop
                other client token-of-principal-other
                hotel participant token-of-principal-hotel
                bob viewer token-of-principal-bob
                alice operator token-of-principal-alice
                """);
        Stream<String> common = Stream.of(
                "--concordat.lra.url=" + BASE,
                "--concordat.await-limit=50s",
                "--concordat.participants.allowed-urls=http://127.0.0.1/lra",
                "--concordat.security.participant-token=token-for-participants",
                "--concordat.security.token-file=" + directory.resolve("tokens"));
        return RunningNode.start(
                directory.resolve("data"),
                Stream.concat(common, Stream.of(arguments)).toArray(String[]::new));
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @Test
    void closeCompletesEachParticipantOnceAndThenNotifiesListeners() {
        String lra = start("");
        String links = service.links("a", "compensate", "complete", "after");
        String recovery = ok(as("shop", "PUT", lra, "", "Link", links, DATA, "seat 7"));
        assertThat(put(lra, links)).isEqualTo(recovery);
        put(lra, service.links("b", "compensate", "complete"));
        put(lra + "/remove", service.links("b", "compensate") + ",<0>; rel=TimeLimit");

        assertThat(put(lra + "/close", "")).isEqualTo("Closed");

        assertThat(service.requests()).containsExactly("PUT a/complete", "PUT a/after Closed");
        assertThat(service.header("a/complete", "Long-Running-Action")).isEqualTo(lra);
        assertThat(service.header("a/complete", "Long-Running-Action-Recovery")).isEqualTo(recovery);
        assertThat(service.header("a/complete", DATA)).isEqualTo("seat 7");
        assertThat(service.header("a/complete", "Authorization")).isEqualTo("Bearer token-for-participants");
        assertThat(service.header("a/after", "Long-Running-Action-Ended")).isEqualTo(lra);
        assertThat(put(lra + "/close", "")).isEqualTo("Closed");
        assertThat(status("shop", "PUT", lra + "/cancel", "")).isEqualTo(412);
        assertThat(as("shop", "PUT", lra + "/cancel", "", VERSION, "1.2").status())
                .isEqualTo(404);
        assertThat(status("shop", "PUT", lra, links)).isEqualTo(412);
    }

    @Test
    @Tag("slow")
    void aTimeoutCompensatesAClosedNestedLra() {
        String parent = start("?TimeLimit=" + Long.MAX_VALUE);
        String child = start("?ParentLRA=" + encode(encode(parent)));
        String path = "undo?route=direct://a,b&id=%20";
        put(child, "<" + service.url(path) + ">; rel=compensate");
        assertThat(put(BASE + "/" + encode(child) + "/close", "")).isEqualTo("Closed");

        put(parent + "/renew?TimeLimit=1", "");

        awaitRequests("PUT " + path, 1);
        assertThat(service.header(path, "Long-Running-Action")).isEqualTo(child);
        assertThat(service.header(path, "Long-Running-Action-Parent")).isEqualTo(parent);
        awaitStatus(parent, "Cancelled");
    }

    @Test
    @Tag("slow")
    void anAsynchronousCompensationKeepsItsTurnAcrossARestart() throws IOException {
        String lra = start("");
        put(lra, service.url("a"));
        put(lra, service.links("b", "compensate"));
        service.respond("b/compensate", 202, "");
        service.respond("location", 200, "Compensating");
        assertThat(put(lra + "/cancel", "")).isEqualTo("Cancelling");
        assertThat(get("shop", BASE + "/recovery")).contains(lra);

        stopNode();
        assertThat(service.requests()).containsOnly("PUT b/compensate", "GET location");
        service.respond("location", 200, "Compensated");
        startNode();

        awaitStatus(lra, "Cancelled");
        assertThat(service.requests()).containsOnlyOnce("PUT b/compensate").endsWith("PUT a/compensate");
        assertThat(get("shop", BASE + "/recovery")).doesNotContain(lra);
    }

    @Test
    @Tag("slow")
    void aNodeWithoutTheSettingServesNoApiButFinishesStoredLras() throws IOException {
        String lra = start("");
        put(lra, service.links("a", "compensate", "after"));
        service.respond("a/compensate", 503, "");
        put(lra + "/cancel", "");
        stopNode();
        service.respond("a/compensate", 200, "");

        node = startNodeWith();
        try {
            assertThat(List.of(status("shop", "POST", BASE + "/start", ""), status("shop", "GET", lra, "")))
                    .containsOnly(404);
            awaitRequests("PUT a/after Cancelled", 1);
        } finally {
            stopNode();
            startNode();
        }
        await().atMost(TIMEOUT).until(() -> !get("shop", BASE + "/recovery").contains(lra));
    }

    @Test
    @Tag("slow")
    void aRedirectIsNotFollowedButAParticipantCanReplaceItsLinks() {
        String lra = start("");
        String recovery = put(lra, service.links("old", "compensate"));
        service.respond("old/compensate", 307, "");
        put(lra + "/cancel", "");
        awaitRequests("PUT old/compensate", 2);
        assertThat(get("bob", lra + "/participants")).contains("compensate: HTTP 307", recovery);
        assertThat(get("shop", recovery)).contains("old/compensate");

        put(recovery, service.links("new", "compensate"));

        awaitStatus(lra, "Cancelled");
        assertThat(service.requests()).containsOnly("PUT old/compensate", "PUT new/compensate");
    }

    @Test
    @Tag("slow")
    void anOperatorAbandonsAParticipantAndDeletesTheFailedLra() {
        String lra = start("");
        String failed = BASE + "/recovery/" + encode(lra);
        put(lra, service.links("a", "compensate", "forget", "after"));
        String stuck = put(lra, service.links("b", "compensate"));
        service.respond("a/compensate", 409, "FailedToCompensate");
        service.respond("b/compensate", 500, "");
        put(lra + "/cancel", "");
        assertThat(status("alice", "DELETE", failed, "")).isEqualTo(412);
        assertThat(status("shop", "DELETE", stuck, "")).isEqualTo(403);

        assertThat(status("alice", "DELETE", stuck, "")).isEqualTo(204);

        assertThat(put(lra + "/cancel", "")).isEqualTo("FailedToCancel");
        assertThat(service.requests()).endsWith("PUT a/compensate", "DELETE a/forget", "PUT a/after FailedToCancel");
        assertThat(get("bob", BASE + "/recovery/failed")).contains(lra);
        assertThat(status("alice", "DELETE", failed, "")).isEqualTo(204);
        assertThat(status("shop", "GET", lra + "/status", "")).isEqualTo(404);
    }

    @Test
    void encodesTheQueryOfALinkFromCamel() {
        String lra = start("");
        String link = "<" + service.url("undo?city=São Paulo&room=#5&discount=5%") + ">; rel=compensate";
        ok(as("shop", "PUT", lra, link, "Link", link.replace('ã', '?')));

        put(lra + "/cancel", "");

        assertThat(service.requests()).containsExactly("PUT undo?city=S%C3%A3o%20Paulo&room=%235&discount=5%25");
    }

    @Test
    void anLraWithoutATimeLimitGetsTheMaximumSagaLifetime() {
        JsonNode view = as("shop", "GET", start("?TimeLimit=0"), "").json();

        assertThat(Duration.ofMillis(view.path("finishTime").asLong()
                        - view.path("startTime").asLong()))
                .hasDays(30);
    }

    @Test
    @Tag("slow")
    void enforcesRolesAndOwnership() {
        String lra = start("");
        String links = service.links("a", "compensate");
        String recovery = put(lra, links);

        assertThat(status("unknown", "POST", BASE + "/start", "")).isEqualTo(401);
        assertThat(List.of(
                        status("hotel", "POST", BASE + "/start", ""),
                        status("bob", "PUT", lra + "/cancel", ""),
                        status("other", "PUT", lra + "/close", ""),
                        status("other", "PUT", lra + "/renew", ""),
                        status("other", "GET", lra, ""),
                        status("other", "PUT", lra, service.url("b")),
                        status("hotel", "PUT", lra + "/cancel", ""),
                        status("hotel", "PUT", lra, links),
                        status("hotel", "PUT", lra + "/remove", links),
                        status("hotel", "PUT", recovery, links)))
                .containsOnly(403);
        assertThat(get("other", BASE)).isEqualTo("[]");
        assertThat(get("bob", BASE + "?Status=Active")).contains(lra);
        ok(as("hotel", "PUT", lra, service.url("b")));
        assertThat(ok(as("hotel", "PUT", lra + "/cancel", ""))).isEqualTo("Cancelled");
    }

    @ParameterizedTest
    @ValueSource(strings = {"complete", "status", "forget", "after", "leave"})
    @Tag("slow")
    void everyLinkMustBeAllowed(String relation) {
        String lra = start("");
        String allowed = service.links("a", "compensate");
        String links = allowed + "," + service.links("a", relation).replace("/lra/", "/other/");

        assertInvalid(as("shop", "PUT", lra, links), "allowed-urls");
        assertInvalid(as("shop", "PUT", put(lra, allowed), links), "allowed-urls");
    }

    @Test
    void acceptsValuesAtTheLimitsAndRejectsLargerOnes() {
        String lra = start("?ClientID=" + "c".repeat(512));
        String path = "a?" + "q".repeat(2_048 - service.url("a?").length());
        String link = "<" + service.url(path) + ">; rel=compensate";
        ok(as("shop", "PUT", lra, "", "Link", link, DATA, "d".repeat(4_096)));

        assertInvalid(as("shop", "POST", BASE + "/start?ClientID=" + "c".repeat(513), ""), "512");
        assertInvalid(as("shop", "PUT", lra, link.replace(">", "q>")), "2048");
        assertInvalid(as("shop", "PUT", lra, link, DATA, "d".repeat(4_097)), "4096");
        put(lra + "/cancel", "");
        assertThat(service.header(path, DATA)).hasSize(4_096);
    }

    @Test
    void rejectsMalformedRequests() {
        String lra = start("");

        assertInvalid(as("shop", "PUT", lra, ""), "needs a compensate");
        assertInvalid(as("shop", "PUT", lra, "<unclosed"), "malformed");
        assertInvalid(as("shop", "PUT", lra, service.links("a", "compensate", "compensate")), "two compensate");
        assertInvalid(as("shop", "PUT", lra + "/remove", service.url("a")), "No such participant");
        assertInvalid(as("shop", "PUT", lra + "/renew?TimeLimit=-1", ""), "milliseconds");
        assertInvalid(as("shop", "GET", BASE + "?Status=Open", ""), "Active");
        assertThat(status("shop", "POST", BASE + "/start?ParentLRA=unknown", ""))
                .isEqualTo(404);
    }

    @Test
    @Tag("slow")
    void theLocationOfACompletionDoesNotConfirmACompensation() {
        String parent = start("");
        String child = start("?ParentLRA=" + encode(parent));
        put(child, service.links("a", "compensate", "complete"));
        service.respond("a/complete", 202, "");
        service.respond("location", 410, "");
        service.respond("a/compensate", 503, "");
        put(BASE + "/" + encode(child) + "/close", "");
        awaitStatus(BASE + "/" + encode(child), "Closed");

        put(parent + "/cancel", "");
        get("shop", BASE + "/recovery");

        assertThat(get("shop", parent + "/status")).isEqualTo("Cancelling");
        service.respond("a/compensate", 200, "");
        awaitStatus(parent, "Cancelled");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/lra/unknown-job", "/not-allowed", "not a URL", "stopped"})
    @Tag("slow")
    void anUnusableLocationIsReplacedByThatOfTheRepeatedCall(String location) throws IOException {
        String lra = start("");
        put(lra, service.links("a", "compensate"));
        service.respond("unknown-job", 404, "");
        try (LraParticipantServer instance = new LraParticipantServer()) {
            instance.respond("job", 200, "Compensating");
            service.respondAccepted("a/compensate", location.replace("stopped", instance.url("job")));
            assertThat(put(lra + "/cancel", "")).isEqualTo("Cancelling");
        }

        service.respond("a/jobs/2", 200, "Compensated");
        service.respondAccepted("a/compensate", "jobs/2");

        awaitStatus(lra, "Cancelled");
        assertThat(service.requests()).endsWith("GET a/jobs/2").doesNotContain("GET /not-allowed");
    }

    @Test
    @Tag("slow")
    void aClientMayAppendToANestedIdAsCamelDoes() {
        String parent = start("");
        String expiring = start("?ParentLRA=" + encode(parent));
        String child = start("?ParentLRA=" + encode(parent));

        put(expiring + "?TimeLimit=1", service.links("a", "compensate"));
        put(child + "/renew?TimeLimit=600000", "");
        ok(as("hotel", "PUT", child, service.url("b")));

        assertThat(status("hotel", "PUT", child + "/close", "")).isEqualTo(403);
        assertThat(put(child + "/close", "")).isEqualTo("Closed");
        awaitStatus(expiring, "Cancelled");
        assertThat(get("shop", parent + "/status")).isEqualTo("Active");
    }

    @Test
    @Tag("slow")
    void theNestedRoutesReturnAParticipantStatus() {
        String child = start("?ParentLRA=" + encode(start("")));
        String nested = BASE + "/nested/" + encode(encode(child));
        put(child, service.url("a"));

        assertThat(get("shop", nested + "/status")).isEqualTo("Active");
        assertThat(status("other", "PUT", nested + "/complete", "")).isEqualTo(403);
        assertThat(status("shop", "DELETE", nested + "/forget", "")).isEqualTo(412);
        assertThat(put(nested + "/complete", "")).isEqualTo("Completed");
        assertThat(put(nested + "/compensate", "")).isEqualTo("Compensated");
        assertThat(status("shop", "DELETE", nested + "/forget", "")).isEqualTo(200);
        assertThat(status("shop", "GET", BASE + "/nested/unknown/status", "")).isEqualTo(410);
        assertThat(service.requests()).containsExactly("PUT a/complete", "PUT a/compensate");
    }

    @Test
    void aLinkMayContainAnEncodedPathParameter() {
        String lra = start("");
        put(lra, service.links("S%C3%A3o%20Paulo", "compensate"));

        put(lra + "/cancel", "");

        assertThat(service.requests()).containsExactly("PUT S%C3%A3o%20Paulo/compensate");
    }

    @Test
    void aRepeatedJoinReturnsThePreviousData() {
        String lra = start("");
        ok(as("shop", "PUT", lra, service.url("a"), DATA, "first"));

        Response second = as("shop", "PUT", lra, service.url("a"), DATA, "second");

        assertThat(second.response().headers().firstValue(DATA)).contains("first");
        put(lra + "/cancel", "");
        assertThat(service.header("a/compensate", DATA)).isEqualTo("second");
    }

    @Test
    void rejectsDataThatACallbackCannotCarry() throws IOException {
        String lra = start("");

        String response = sendRaw(rawJoin(lra, DATA + ": 5 €"));

        put(lra + "/cancel", "");
        assertThat(response)
                .as(() -> "delivered as " + service.header("a/compensate", DATA))
                .contains(" 400 ", "Base64");
    }

    @Test
    void limitsTheHeadersToEightKilobytes() throws IOException {
        String lra = start("");
        String padding =
                "Padding: " + "p".repeat(8_192 - rawJoin(lra, "Padding: ").length());

        assertThat(sendRaw(rawJoin(lra, padding))).startsWith("HTTP/1.1 200");
        assertThat(as("shop", "PUT", lra, service.url("b"), "Padding", "p".repeat(8_192))
                        .status())
                .isEqualTo(400);
    }

    @Test
    @Tag("slow")
    void theGaugesShowABlockedAndThenFailedLra() {
        String lra = start("");
        String recovery = put(lra, service.links("a", "compensate"));
        service.respond("a/compensate", 500, "");
        put(lra + "/cancel", "");
        for (int attempt = 0; attempt < 20; attempt++) {
            get("shop", BASE + "/recovery");
        }
        awaitGauges(1, 1, 0);

        assertThat(status("alice", "DELETE", recovery, "")).isEqualTo(204);
        awaitGauges(0, 0, 1);

        assertThat(status("alice", "DELETE", BASE + "/recovery/" + encode(lra), ""))
                .isEqualTo(204);
        awaitGauges(0, 0, 0);
    }

    private static void awaitGauges(int recovering, int blocked, int failed) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> assertThat(get("bob", "/actuator/prometheus")
                                .lines()
                                .filter(line -> line.startsWith("concordat_lras_"))
                                .collect(Collectors.joining(",")))
                        .containsPattern("recovering\\S* " + recovering)
                        .containsPattern("blocked\\S* " + blocked)
                        .containsPattern("failed\\S* " + failed));
    }

    private String rawJoin(String lra, String header) {
        return String.join(
                "\r\n",
                "PUT " + URI.create(lra).getPath() + " HTTP/1.0",
                "Authorization: Bearer token-of-principal-shop",
                "Link: " + service.links("a", "compensate"),
                header,
                "\r\n");
    }

    private static String sendRaw(String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String start(String query) {
        HttpResponse<String> response = as(
                        "shop", "POST", BASE + "/start" + query, "", "Accept", "application/json", VERSION, "1.1")
                .response();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        assertThat(response.headers().firstValue("Location")).contains(response.body());
        assertThat(response.headers().firstValue(VERSION)).contains("1.1");
        return response.body();
    }

    private static Response as(String principal, String method, String url, String body, String... headers) {
        Stream<String> token = Stream.of("Authorization", "Bearer token-of-principal-" + principal);
        return node.send(
                method,
                url.replace(BASE, "/lra-coordinator"),
                body,
                Stream.concat(token, Stream.of(headers)).toArray(String[]::new));
    }

    private static int status(String principal, String method, String url, String body) {
        return as(principal, method, url, body).status();
    }

    private static String put(String url, String body) {
        return ok(as("shop", "PUT", url, body));
    }

    private static String get(String principal, String url) {
        return ok(as(principal, "GET", url, ""));
    }

    private static String ok(Response response) {
        assertThat(response.status()).as(response.response().body()).isEqualTo(200);
        return response.response().body();
    }

    private static void assertInvalid(Response response, String message) {
        assertThat(response.response().body()).contains(message);
        assertThat(response.status()).isEqualTo(400);
    }

    private static void awaitStatus(String lra, String status) {
        await().atMost(TIMEOUT).until(() -> get("shop", lra + "/status"), status::equals);
    }

    private void awaitRequests(String request, int count) {
        await().atMost(TIMEOUT).until(() -> Collections.frequency(service.requests(), request) >= count);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
