package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Opens the data directory and the backup of each release, compares the state with what that release reported, and finishes
 * the open transactions. The node's clock continues from the time at which the release stopped, so nothing has expired.
 */
@SequentialApplicationTests
@Tag("slow")
class ReleasedDataTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOKEN = "token-of-the-released-data-";
    private static final Map<String, String> ROLES =
            Map.of("shop", "client", "other", "client", "admin", "operator", "offline", "participant");

    /** The deliveries to a participant without an instance keep failing, and the wording of a cause may change. */
    private static final Set<String> CHANGING = Set.of("attempts", "lastError", "nextAttemptAt", "circuit", "cause");

    @TempDir
    Path directory = Path.of("");

    @AutoClose
    private final FixedResultParticipant participant = new FixedResultParticipant("done", "");

    ReleasedDataTest() throws IOException {}

    static Stream<String> releases() throws IOException {
        return PropertiesLoaderUtils.loadProperties(new FileSystemResource("../verification/releases.properties"))
                .stringPropertyNames()
                .stream()
                .sorted(Comparator.comparing(Version::parse));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataDirectoryOpensWhole(String release) throws IOException {
        ReleasedData data = ReleasedData.unpack(release, directory);

        try (RunningNode node = start(data, "data")) {
            assertThat(get(node, "/v1/cluster").json().at("/log/snapshotIndex").asLong())
                    .isEqualTo(data.snapshotIndex());
            data.responses().forEach((path, reported) -> assertReports(node, path, reported));
            // The first release has no principals.
            if (!release.equals("0.1")) {
                assertOnlyTheOwnerDecides(node, data.idsOf("active"));
            }
            assertNewTokenIsLarger(node, data);

            assertDecisionsAreDelivered(node, data);
            data.idsOf("saga-suspended").forEach(id -> {
                resume(node, id, 1);
                cancelTurn(node, id, 1);
                resume(node, id, 2);
            });
            data.idsOf("saga-marked").forEach(id -> resume(node, id, 2));
            data.idsOf("saga-turn-cancelled", "saga-turn-cancelling").forEach(id -> finishAfterCancelledTurn(node, id));
            data.idsOf("active", "locking", "saga-running", "saga-suspended", "saga-resumed", "saga-marked")
                    .forEach(id -> commit(node, id, "{}"));
            data.idsOf("called").forEach(id -> commit(node, id, "{\"calls\": 1}"));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void backupRestoresEveryDecision(String release) throws IOException {
        ReleasedData data = ReleasedData.unpack(release, directory);

        try (RunningNode node = start(
                data,
                "restored",
                "--concordat.restore.from=" + directory.resolve("state.backup"),
                "--concordat.restore.lost-until=" + data.stoppedAt(),
                "--concordat.raft.generation=2")) {
            data.responses().forEach((path, reported) -> {
                if (isKeptByRestore(path, reported)) {
                    assertReports(node, path, afterRestore(reported));
                } else {
                    assertThat(get(node, path).status()).as(path).isEqualTo(path.startsWith("/v1/locks/") ? 404 : 410);
                }
            });

            assertDecisionsAreDelivered(node, data);
        }
    }

    /** A restore drops undecided transactions, their locks and timed locks, because they may have changed since the backup. */
    private static boolean isKeptByRestore(String path, JsonNode reported) {
        if (path.startsWith("/v1/locks/")) {
            return path.endsWith("-committing");
        }
        return !reported.has("transaction") || reported.has("decision");
    }

    /** Active LRAs lose their deadlines, and the branches of the dropped transactions are not counted as in doubt. */
    private static JsonNode afterRestore(JsonNode reported) {
        JsonNode expected = reported.deepCopy();
        if (expected instanceof ObjectNode lra
                && lra.path("status").asString("").equals("Active")) {
            lra.put("finishTime", 0);
        }
        expected.findParents("inDoubt").forEach(participant -> ((ObjectNode) participant).remove("inDoubt"));
        return expected;
    }

    /** The node may call only this test's participant, and so none of the ports that the release has stored. */
    private RunningNode start(ReleasedData data, String dataDirectory, String... more) throws IOException {
        Path tokens = Files.write(
                directory.resolve("tokens"),
                ROLES.entrySet().stream()
                        .map(role -> String.join(" ", role.getKey(), role.getValue(), TOKEN + role.getKey()))
                        .toList());
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=0",
                "--concordat.data-dir=" + directory.resolve(dataDirectory),
                "--concordat.security.token-file=" + tokens,
                "--concordat.participants.allowed-urls=" + participant.url(),
                "--concordat.lra.enabled=true"));
        arguments.addAll(List.of(more));
        Duration offset = Duration.between(Instant.now(), data.stoppedAt().plusSeconds(1));
        return RunningNode.start(Clock.offset(Clock.systemUTC(), offset), arguments);
    }

    private static void assertReports(RunningNode node, String path, JsonNode reported) {
        assertContains(path, reported, get(node, path).json());
    }

    /** A later version may add fields, and a timeline may grow. */
    private static void assertContains(String where, JsonNode reported, JsonNode actual) {
        if (reported.isObject()) {
            reported.forEachEntry((field, value) -> {
                if (!CHANGING.contains(field)) {
                    assertContains(where + "." + field, value, actual.path(field));
                }
            });
        } else if (reported.isArray()) {
            if (!where.endsWith(".timeline")) {
                assertThat(actual.size())
                        .as("the size of %s: %s", where, actual)
                        .isEqualTo(reported.size());
            }
            for (int index = 0; index < reported.size(); index++) {
                assertContains(where + "[" + index + "]", reported.get(index), actual.path(index));
            }
        } else {
            assertThat(actual.toString()).as(where).isEqualTo(reported.toString());
        }
    }

    private static void assertOnlyTheOwnerDecides(RunningNode node, List<String> ids) {
        assertThat(ids)
                .hasSize(2)
                .map(id -> send(node, "other", "POST", "/v1/transactions/" + id + "/abort", "{}")
                        .status())
                .containsOnly(403);
    }

    private static void assertNewTokenIsLarger(RunningNode node, ReleasedData data) {
        Response lock = send(node, "shop", "PUT", "/v1/locks/new", "{\"holder\": \"job\", \"ttl\": \"PT1M\"}");

        assertThat(data.responses().values())
                .map(reported -> reported.path("token").asLong(0))
                .allMatch(token -> token < lock.json().required("token").asLong());
    }

    private void assertDecisionsAreDelivered(RunningNode node, ReleasedData data) {
        String lease = "{\"url\": \"" + participant.url() + "\", \"ttl\": \"PT10M\"}";
        assertThat(send(node, "offline", "PUT", "/v1/participants/offline/instances/back", lease)
                        .status())
                .isEqualTo(200);

        assertThat(data.idsOf("committing", "locking-committing"))
                .isNotEmpty()
                .allSatisfy(id -> awaitStatus(node, id, "committed"));
        assertThat(data.idsOf("aborting", "saga-aborting"))
                .isNotEmpty()
                .allSatisfy(id -> awaitStatus(node, id, "aborted"));
    }

    private static void finishAfterCancelledTurn(RunningNode node, String id) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> get(node, "/v1/sagas/" + id).text("state").equals("suspended"));
        resume(node, id, 2);
        commit(node, id, "{}");
        assertThat(get(node, "/v1/transactions/" + id).json().path("branches").findValuesAsString("branch"))
                .containsExactly("1", "2");
    }

    private static void resume(RunningNode node, String id, int turn) {
        assertThat(get(node, "/v1/sagas/" + id).text("state")).isEqualTo("suspended");
        String claim = "{\"turn\": " + turn + ", \"claim\": \"again\", \"timeout\": \"PT1M\"}";
        Response resumed = send(node, "shop", "POST", "/v1/sagas/" + id + "/resume", claim);
        assertThat(resumed.status()).as(resumed.text("detail")).isEqualTo(200);
    }

    private static void cancelTurn(RunningNode node, String id, int turn) {
        String claim = "{\"turn\": " + turn + ", \"claim\": \"again\"}";
        await().until(() -> send(node, "shop", "POST", "/v1/sagas/" + id + "/cancel-turn", claim)
                        .status()
                == 200);
    }

    private static void commit(RunningNode node, String id, String body) {
        Response decided = send(node, "shop", "POST", "/v1/transactions/" + id + "/commit", body);
        assertThat(decided.status()).as(decided.text("detail")).isEqualTo(200);
        awaitStatus(node, id, "committed");
    }

    private static void awaitStatus(RunningNode node, String id, String status) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(
                        () -> assertThat(get(node, "/v1/transactions/" + id).text("status"))
                                .isEqualTo(status));
    }

    private static Response get(RunningNode node, String path) {
        return send(node, "admin", "GET", path, null);
    }

    private static Response send(RunningNode node, String caller, String method, String path, @Nullable String body) {
        return node.send(
                method, path, body, "Content-Type", "application/json", "Authorization", "Bearer " + TOKEN + caller);
    }
}
