package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.rest.RunningNode.Response;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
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
        Files.writeString(directory.resolve("tokens"), """
                shop client,participant token-of-principal-shop
                other client token-of-principal-other
                hotel participant token-of-principal-hotel
                bob viewer token-of-principal-bob
                alice operator token-of-principal-alice
                """);
        node = RunningNode.start(
                directory.resolve("data"),
                "--concordat.lra.enabled=true",
                "--concordat.lra.url=" + BASE,
                "--concordat.await-limit=50s",
                "--concordat.participants.allowed-urls=http://127.0.0.1/lra",
                "--concordat.security.participant-token=token-for-participants",
                "--concordat.security.token-file=" + directory.resolve("tokens"));
        await().atMost(TIMEOUT).until(() -> node.log().applied().nodes().level() == FeatureLevels.supported());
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
