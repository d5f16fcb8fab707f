package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.fuzz.Fuzz;
import dev.concordat.coordinator.fuzz.RawHttp;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Fuzzes the endpoints. For any request, a node returns the result or a problem that leaks no internals, stores nothing
 * from a rejected request, and keeps running.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SequentialApplicationTests
@Tag("slow")
@Tag("randomized")
class EndpointFuzzTest {

    private static final JsonMapper MAPPER = new JsonMapper();

    /** Matches class names and stack trace lines. */
    private static final Pattern INSIDES = Pattern.compile(
            "\\b(java|javax|jakarta|org|com|dev|tools)\\.[a-z0-9.]+\\.[A-Z]|\\tat |Exception\\b|\\.java:");

    @TempDir
    static Path directory;

    private static RunningNode node;

    /** Only a port of this test may be called. */
    @BeforeAll
    static void start() {
        node = RunningNode.start(
                directory,
                "--concordat.await-limit=PT0.02S",
                "--concordat.participants.allowed-urls=" + ClosedPort.URL);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void everyOpenApiOperationIsFuzzed() {
        List<String> described = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path :
                node.get("/v3/api-docs").json().path("paths").properties()) {
            path.getValue()
                    .propertyNames()
                    .forEach(method -> described.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey()));
        }

        assertThat(FuzzRequests.OPERATIONS.stream()
                        .map(operation -> operation.method() + " " + operation.path())
                        .toList())
                .containsExactlyInAnyOrderElementsOf(described);
    }

    /** Found by the fuzz test below: adding such a duration to the creation time overflows. */
    @Test
    void listAcceptsAnyDuration() {
        assertThat(node.post("/v1/transactions", "{}").status()).isEqualTo(201);

        assertThat(node.get("/v1/transactions?olderThan=PT9223372036854775807S").status())
                .isEqualTo(200);
    }

    /** Found by the fuzz test below: a begin that is rejected with 406 must not be stored. */
    @Test
    void requestWithAnUnsupportedAcceptHeaderIsNotExecuted() {
        String commit = "/v1/transactions/" + node.newId() + "/commit";
        String body = "{\"branches\":[{\"branch\":\"1\",\"participant\":\"a\",\"vote\":\"prepared\"}]}";
        CoordinatorState before = node.log().applied();

        for (String accept : List.of("text/html", "///", "application/json;q=9")) {
            RunningNode.Response response =
                    node.send("POST", commit, body, "Content-Type", "application/json", "Accept", accept);

            assertThat(response.status()).as(accept).isEqualTo(406);
            assertThat(response.slug()).isEqualTo("not-acceptable");
        }

        assertThat(node.log().applied().table().byId()).isEqualTo(before.table().byId());
    }

    /** Found by the fuzz test below. No Java HTTP client sends such a query. */
    @Test
    void rejectsABadlyEncodedQuery() throws IOException {
        RawHttp http = new RawHttp(URI.create(node.base()).getPort());

        for (String query : List.of("limit=%zz", "status&status=%zz")) {
            String request =
                    "GET /v1/transactions?" + query + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";

            assertThat(http.exchange(request.getBytes(StandardCharsets.US_ASCII))
                            .status())
                    .as(query)
                    .isEqualTo(400);
        }
    }

    /** Found intermittently by the fuzz test below: the node responds and closes before the whole body is sent. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "others may drop what had come before a connection was reset")
    void aBodyWithoutALengthIsNotWaitedFor() throws IOException {
        String request =
                "HEAD /v1/commits HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n" + " ".repeat(16 << 20);

        RawHttp.Response response =
                new RawHttp(URI.create(node.base()).getPort()).exchange(request.getBytes(StandardCharsets.US_ASCII));

        assertThat(response.status()).isEqualTo(405);
    }

    @Test
    void aBodyThatIsNotJsonIsRefusedByItsType() {
        for (String type :
                List.of("*/*", "application/*", "multipart/form-data", "multipart/form-data; boundary=x", "/")) {
            assertThat(node.send("POST", "/v1/transactions", "{}", "Content-Type", type)
                            .status())
                    .as(type)
                    .isEqualTo(415);
        }
    }

    @Test
    void nodeSurvivesFuzzedRequests() {
        RawHttp http = new RawHttp(URI.create(node.base()).getPort());
        List<TransactionId> known = new ArrayList<>();
        Map<Integer, Integer> statuses = new HashMap<>();
        int inputs = Fuzz.run(1_000, random -> {
            byte[] request = new FuzzRequests(random, known).next();
            CoordinatorState before = node.log().applied();
            RawHttp.Response response = http.exchange(request);
            statuses.merge(response.status(), 1, Integer::sum);
            try {
                check(response, isHead(request));
                // A request for locks begins its transaction even if they are held.
                if (response.status() >= 400 && !response.body().matches("(?s).*(transaction-aborted|lock-held)\".*")) {
                    checkNothingStored(before, node.log().applied());
                }
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(shown(request) + "\n" + response, failure);
            }
        });
        System.out.println("fuzz: statuses " + statuses);
        assertThat(node.get("/actuator/health/readiness").status()).isEqualTo(200);
        assertThat(inputs < 1_000 || statuses.keySet().containsAll(Set.of(200, 201, 400, 404, 405, 409, 410, 413, 415)))
                .as("statuses that were met: %s", statuses)
                .isTrue();
    }

    private static void check(RawHttp.Response response, boolean head) {
        assertThat(response.body()).doesNotContainPattern(INSIDES);
        if (response.status() < 400) {
            return;
        }
        if (!response.body().contains("cut-unavailable")) {
            assertThat(response.status()).isLessThan(500);
        }
        if (head) {
            return;
        }
        assertThat(response.headers().getOrDefault("content-type", "")).startsWith("application/problem+json");
        JsonNode problem = MAPPER.readTree(response.body());
        for (String field : List.of("type", "title", "detail")) {
            assertThat(problem.path(field).asString("")).as(field).isNotBlank();
        }
        assertThat(problem.path("status").asInt()).isEqualTo(response.status());
    }

    /** Deliveries and deadlines continue meanwhile, but they add no transactions, branches or instances. */
    private static void checkNothingStored(CoordinatorState before, CoordinatorState after) {
        assertThat(before.table().byId().keySet())
                .containsAll(after.table().byId().keySet());
        assertThat(branches(before)).isEqualTo(branches(after));
        assertThat(before.directory().instances()).isEqualTo(after.directory().instances());
    }

    private static int branches(CoordinatorState state) {
        return state.table().byId().values().stream()
                .mapToInt(transaction -> transaction.branches().all().size())
                .sum();
    }

    private static boolean isHead(byte[] request) {
        return request.length > 4 && new String(request, 0, 5, StandardCharsets.ISO_8859_1).equals("HEAD ");
    }

    private static String shown(byte[] request) {
        String text = new String(request, StandardCharsets.ISO_8859_1);
        return text.substring(0, Math.min(2_000, text.length())).lines().collect(Collectors.joining("\n> ", "> ", ""));
    }
}
