package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the most frequent requests bypass Spring MVC and get the same responses as through it. */
@SequentialApplicationTests
@Tag("slow")
class HotCallsTest {

    private static final String COMMIT = "/v1/transactions/{id}/commit";
    private static final String COMMITS = "/v1/commits";
    private static final String OUTCOMES = "/v1/outcomes";
    private static final String PREPARED = "{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\"}";
    private static final String READ_ONLY = "{\"branch\":\"2\",\"participant\":\"bank-b\",\"vote\":\"read-only\"}";
    private static final String BY_DECISION = "{\"await\":\"decision\",\"branches\":[" + PREPARED + "]}";

    /** Equivalent to the usual content type, but spelled so that the request goes through Spring MVC. */
    private static final String UNUSUAL = "application/json;charset=utf-8";

    /**
     * A request to compare on both paths.
     *
     * @param before path and body of a preceding request; empty for none
     */
    record Call(String description, String path, String body, String token, List<String> before) {

        Response by(String type) {
            TransactionId id = node.newId();
            if (!before.isEmpty()) {
                send(id, before.get(0), before.get(1), "token-of-operator-1234", type);
            }
            return send(id, path, body, token, type);
        }

        @Override
        public String toString() {
            return description;
        }
    }

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = directory.resolve("tokens");
        Files.writeString(tokens, """
            client       client       token-of-client-1234
            participant  participant  token-of-participant-1234
            operator     operator     token-of-operator-1234
            """);
        node = RunningNode.start(
                directory.resolve("data"),
                "--concordat.await-limit=PT0.05S",
                "--concordat.security.token-file=" + tokens);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Response send(TransactionId id, String path, String body, String token, String type) {
        return node.send(
                "POST",
                path.replace("{id}", id.value()),
                body.replace("{id}", id.value()),
                "Content-Type",
                type,
                "Authorization",
                "Bearer " + token);
    }

    private static Call commit(String description, String body) {
        return new Call(description, COMMIT, body, "token-of-client-1234", List.of());
    }

    private static Call group(String description, String commits) {
        return new Call(description, COMMITS, "{\"commits\":[" + commits + "]}", "token-of-client-1234", List.of());
    }

    private static Call inquiry(String description, String inquiries) {
        return new Call(
                description, OUTCOMES, "{\"inquiries\":[" + inquiries + "]}", "token-of-participant-1234", List.of());
    }

    static List<Call> calls() {
        String one = "{\"transaction\":\"{id}\",\"branches\":[" + PREPARED + "]}";
        String inquiry = "{\"transaction\":\"{id}\",\"branch\":\"1\"}";
        String many = IntStream.rangeClosed(1, 65)
                .mapToObj(i -> PREPARED.replace("\"1\"", "\"" + i + "\""))
                .collect(Collectors.joining(","));
        return List.of(
                commit("by decision", BY_DECISION),
                commit("by completion", "{\"branches\":[" + PREPARED + "," + READ_ONLY + "]}"),
                commit("nothing to commit", "{\"branches\":[" + READ_ONLY + "]}"),
                commit("unknown", "{}"),
                commit("no one to ask", "{\"branches\":[" + PREPARED.replace(",\"vote\":\"prepared\"", "") + "]}"),
                commit(
                        "an address that may not be called",
                        BY_DECISION.replace("}]", ",\"callback\":\"https://" + ClosedPort.ADDRESS + "\"}]")),
                commit("too many branches", "{\"branches\":[" + many + "]}"),
                commit("a field that is not known", "{\"wait\":\"decision\"}"),
                commit("a wrong word", BY_DECISION.replace("decision", "luck")),
                commit("no JSON", "{\"branches\":["),
                commit("no object", "[]"),
                new Call(
                        "forgotten",
                        COMMIT.replace("{id}", "01ARYZ6S41ZZZZZZZZZZZZZZZZ"),
                        "{}",
                        "token-of-client-1234",
                        List.of()),
                new Call(
                        "from the future",
                        COMMIT.replace("{id}", "7ZZZZZZZZZZZZZZZZZZZZZZZZZ"),
                        "{}",
                        "token-of-client-1234",
                        List.of()),
                new Call("no identifier", COMMIT.replace("{id}", "X"), "{}", "token-of-client-1234", List.of()),
                new Call(
                        "aborted",
                        COMMIT,
                        BY_DECISION,
                        "token-of-client-1234",
                        List.of("/v1/transactions/{id}/abort", "{}")),
                new Call("somebody else's", COMMIT, BY_DECISION, "token-of-client-1234", List.of(COMMIT, BY_DECISION)),
                new Call("for clients only", COMMIT, BY_DECISION, "token-of-participant-1234", List.of()),
                new Call("for who is known", COMMIT, BY_DECISION, "token-of-nobody-1234", List.of()),
                group("several", one + "," + one),
                group("some that cannot be", one.replace("{id}", "01ARYZ6S41ZZZZZZZZZZZZZZZZ") + "," + one),
                group("without a vote", one.replace(",\"vote\":\"prepared\"", "")),
                group("without branches", "{\"transaction\":\"{id}\"}"),
                group("too many commits", (one + ",").repeat(64) + one),
                inquiry("pending", inquiry),
                inquiry("expired", inquiry.replace("}", ",\"expired\":true}")),
                inquiry("decided", inquiry + "," + inquiry.replace("}", ",\"expired\":true}")),
                inquiry("for another", inquiry.replace("}", ",\"participant\":\"other\"}")),
                inquiry("no branch", inquiry.replace("\"1\"", "\"\"")),
                inquiry("too many inquiries", (inquiry + ",").repeat(1_000) + inquiry),
                new Call("for participants only", OUTCOMES, "{\"inquiries\":[]}", "token-of-client-1234", List.of()));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void fastPathAndSpringMvcReturnTheSameResponse(Call call) {
        assertThat(shown(call.by("application/json"))).isEqualTo(shown(call.by(UNUSUAL)));
    }

    /** Returns the whole response except names, times and delivery attempts, which differ between transactions. */
    private static String shown(Response response) {
        return (response.status() + " " + headers(response.response().headers()) + "\n"
                        + response.response().body())
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "<time>")
                .replaceAll("\"[0-9A-HJKMNP-TV-Z]{26}\"", "<transaction>")
                .replaceAll("\"attempts\":1,\"lastError\":\"[^\"]*\",\"nextAttemptAt\":\"<time>\"", "\"attempts\":0");
    }

    private static Map<String, List<String>> headers(HttpHeaders headers) {
        Map<String, List<String>> all = new TreeMap<>(headers.map());
        all.remove("date");
        all.computeIfPresent("content-length", (name, length) -> List.of("given"));
        return all;
    }

    @Test
    void usualCallsDoNotGoThroughTheController() {
        int before = node.handledByControllers();
        Call decided = commit("by decision", BY_DECISION);

        assertThat(decided.by("application/json").status()).isEqualTo(200);
        assertThat(node.handledByControllers()).isEqualTo(before);

        assertThat(decided.by(UNUSUAL).status()).isEqualTo(200);
        assertThat(node.handledByControllers()).isEqualTo(before + 1);
    }

    /** Alerts and dashboard count them. */
    @Test
    void usualCallsAreCountedByTheirPath() {
        commit("by decision", BY_DECISION).by("application/json");
        inquiry("pending", "").by("application/json");

        List<String> counted = node.get("/actuator/prometheus")
                .response()
                .body()
                .lines()
                .filter(line -> line.startsWith("http_server_requests_seconds_count"))
                .toList();

        assertThat(counted)
                .anyMatch(line -> line.contains("uri=\"" + COMMIT + "\"") && line.contains("status=\"200\""));
        assertThat(counted)
                .anyMatch(line -> line.contains("uri=\"" + OUTCOMES + "\"") && line.contains("status=\"200\""));
    }
}
