package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.cli.Shell;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.verification.support.CoordinatorNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests cuts on three nodes and a second cluster, through the API and the {@code snapshot} command. */
@SequentialApplicationTests
@Tag("slow")
class CutApiTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<RunningNode> NODES = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) {
        for (CoordinatorNode member : CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory)) {
            NODES.add(RunningNode.startUnready(member));
        }
        await().atMost(TIMEOUT)
                .until(() -> NODES.stream()
                        .allMatch(node -> node.log().applied().nodes().level() == FeatureLevels.supported()));
    }

    @AfterAll
    static void stop() {
        NODES.forEach(RunningNode::close);
    }

    /** Repeats a request, because a cut can time out on a busy machine. */
    private static <T> T eventually(Callable<T> request, Predicate<T> expected) {
        return await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(request, expected);
    }

    private static Response cut(RunningNode node, String... participants) {
        return node.post(CutRequest.PATH, Json.wire().write(new CutRequest(List.of(participants), null)));
    }

    @Test
    void cutsAtEveryNodeShowWholeTransactionsWhileEveryNodeCommits() {

        AtomicInteger decided = new AtomicInteger();
        try (CountingParticipant a = new CountingParticipant(NODES.get(0), "a", true);
                CountingParticipant b = new CountingParticipant(NODES.get(1), "b", true);
                ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            // The load ends, because a busy machine may be too slow for a cut while writers wait.
            List<CompletableFuture<Void>> load = NODES.stream()
                    .map(node -> CompletableFuture.runAsync(
                            () -> {
                                for (int i = 0; i < 40; i++) {
                                    decided.addAndGet(commit(node).status() == 200 ? 1 : 0);
                                }
                            },
                            writers))
                    .toList();
            for (int i = 0; i < NODES.size() || !load.stream().allMatch(Future::isDone); i++) {
                RunningNode node = NODES.get(i % NODES.size());
                int before = decided.get();
                Response cut = eventually(() -> cut(node, "a", "b"), response -> response.status() == 200);

                List<String> counts = cut.json().findValuesAsString("handle");
                assertThat(counts).hasSize(2).containsOnly(counts.getFirst());
                assertThat(Integer.parseInt(counts.getFirst())).isGreaterThanOrEqualTo(before);
                System.out.println("cut at " + counts + " commits");
                eventually(
                        () -> node.send("DELETE", "/v1/cuts/" + cut.text("cut"), null)
                                .status(),
                        status -> status == 204);
            }
            eventually(a.committed::size, count -> count > 0 && count == b.committed.size());
        }
    }

    private static Response commit(RunningNode node) {
        return node.post("/v1/transactions/" + NODES.getFirst().newId() + "/commit", """
                {"await":"decision","branches":[{"branch":"1","participant":"a","vote":"prepared"},{"branch":"2","participant":"b","vote":"prepared"}]}
                """);
    }

    @Test
    void participantWithoutConsentGetsNoOrder() {
        try (CountingParticipant silent = new CountingParticipant(NODES.get(0), "silent", false)) {
            Response rejected = eventually(
                    () -> cut(NODES.get(1), "silent"),
                    response -> response.text("detail").contains("'silent' has not consented"));

            assertThat(rejected.slug()).isEqualTo("cut-unavailable");
            assertThat(silent.openSnapshots).isEmpty();
        }
    }

    @Test
    void rejectsMalformedRequests() {
        assertThat(cut(NODES.getFirst()).text("detail")).contains("participants is empty");
        assertThat(cut(NODES.getFirst(), "Bank A").slug()).isEqualTo("invalid-request");
        assertThat(snapshot("a", "--restore-point=it's")).contains("restorePoint is not usable");
        assertThat(snapshot("a", "--timeout=soon")).contains("--timeout is not a duration");
    }

    @Test
    void commandGatesEveryClusterThatAParticipantUses(@TempDir Path directory) {
        try (RunningNode east = RunningNode.start(directory, "--concordat.cluster-id=east")) {
            try (CountingParticipant here = new CountingParticipant(NODES.get(2), "both", true, "concordat", "east");
                    CountingParticipant there = new CountingParticipant(east, "both", true)) {
                eventually(() -> snapshot("both"), output -> output.contains("also uses cluster 'east'"));

                eventually(
                        () -> snapshot("both", "--timeout=10ms", "--coordinator=east=" + east.base()),
                        output -> output.contains("accounts  --snapshot=03-1B-1"));

                eventually(() -> here.openSnapshots, Set::isEmpty);
                assertThat(there.openSnapshots).isEmpty();
            }
        }
    }

    private static String snapshot(String... options) {
        List<String> arguments = new ArrayList<>(List.of(
                "snapshot", "--coordinator=concordat=" + NODES.getFirst().base()));
        arguments.addAll(List.of(options));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        Shell.run(arguments, Map.of(), stream, stream);
        return output.toString(StandardCharsets.UTF_8);
    }
}
