package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.CoordinatorNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deadlock detection over HTTP, on a cluster of three whose nodes receive the reports in turn. */
@SequentialApplicationTests
@Tag("slow")
class DeadlockApiTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static List<RunningNode> nodes;

    private int turn;

    @BeforeAll
    static void start() {
        nodes = CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory).stream()
                .map(RunningNode::startUnready)
                .toList();
        nodes.forEach(node -> node.awaitReadiness(200));
        await().atMost(LIMIT)
                .until(() -> nodes.getFirst()
                                .put("/v1/locks/level", "{\"holder\":\"test\",\"ttl\":\"1s\"}")
                                .status()
                        == 200);
    }

    @AfterAll
    static void stop() {
        nodes.forEach(RunningNode::close);
    }

    private RunningNode next() {
        return nodes.get(turn++ % nodes.size());
    }

    private List<TransactionId> olderAndYounger() {
        return Stream.of(nodes.getFirst().newId(), nodes.getFirst().newId())
                .sorted()
                .toList();
    }

    /** Reports one wait for a prepared branch, and returns the victims. */
    private List<String> report(String participant, TransactionId waiter, TransactionId holder, String more) {
        Response response = next().post("/v1/waits", """
                {"participant":"%1$s","instance":"s","waits":[{"wait":"1","transaction":"%2$s","tables":"account",
                 "holder":{"transaction":"%3$s","branch":"1","participant":"%1$s"}%4$s}]}
                """.formatted(participant, waiter, holder, more));
        return response.json()
                .path("aborted")
                .valueStream()
                .map(id -> id.asString())
                .toList();
    }

    private void reportUntilVictim(TransactionId older, TransactionId younger, String more) {
        await().atMost(LIMIT).until(() -> {
            assertThat(report("bank-a", older, younger, more)).isEmpty();
            return report("bank-b", younger, older, more).contains(younger.value());
        });
    }

    @Test
    void youngerTransactionIsAbortedWithItsBlockingBranch() {
        List<TransactionId> ids = olderAndYounger();

        reportUntilVictim(ids.getFirst(), ids.getLast(), "");

        Response victim = next().get("/v1/transactions/" + ids.getLast());
        assertThat(victim.text("reason")).isEqualTo("deadlock");
        assertThat(victim.json().path("branches").findValuesAsString("participant"))
                .containsExactly("bank-a");
        assertThat(next().get("/v1/transactions/" + ids.getFirst()).status()).isEqualTo(404);
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.get("/v1/deadlocks")
                                .json()
                                .path("items")
                                .path(0)
                                .path("cycle")
                                .asString())
                        .contains(
                                ids.getFirst().value(),
                                ids.getLast().value(),
                                "account in bank-a",
                                "account in bank-b"));
    }

    @Test
    void victimOfAnotherClusterIsNamedButNotDecidedHere() {
        List<TransactionId> ids = olderAndYounger();

        reportUntilVictim(ids.getFirst(), ids.getLast(), ",\"cluster\":\"other\"");

        assertThat(next().get("/v1/transactions/" + ids.getLast()).status()).isEqualTo(404);
    }

    @Test
    void cycleOfTransactionLocksNeedsNoReport() throws Exception {
        List<TransactionId> ids = olderAndYounger();
        assertThat(lock(ids.getFirst(), "left").status()).isEqualTo(200);
        assertThat(lock(ids.getLast(), "right").status()).isEqualTo(200);

        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Response> older = callers.submit(() -> lock(ids.getFirst(), "right"));
            Response younger = lock(ids.getLast(), "left");

            assertThat(younger.text("reason")).isEqualTo("deadlock");
            assertThat(younger.text("detail")).contains("'left'", "'right'");
            assertThat(older.get().status()).isEqualTo(200);
        }
    }

    private static Response lock(TransactionId id, String name) {
        return nodes.getFirst()
                .put("/v1/transactions/" + id + "/locks", "{\"names\":[\"" + name + "\"],\"wait\":\"30s\"}");
    }

    @Test
    void waitWithoutAHolderIsRejected() {
        Response response = next().post(
                        "/v1/waits",
                        "{\"participant\":\"bank\",\"instance\":\"s\",\"waits\":[{\"wait\":\"1\",\"transaction\":\""
                                + next().newId() + "\"}]}");

        assertThat(response.text("detail")).contains("waits[0].holder is missing");
    }
}
