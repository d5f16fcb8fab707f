package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reaches each limit of locks.md in its most expensive shape, with commits running alongside. */
@Tag("campaign")
class LockLimitsIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    Path directory = Path.of("");

    @Test
    void fullQueueForASharedLockIsGrantedAndSurvivesAKill() throws Exception {
        List<String> holders = ids(1_024);
        try (LoadedNode node = new LoadedNode(directory, "512m")) {
            node.sendAll(1_024, 16, i -> lock(node, holders.get(i), List.of("customer:" + i)));
            List<CompletableFuture<String>> waiters =
                    queue(node, ids(1_024), i -> List.of("customer:" + i, "merchant"));
            assertThat(lock(node, NodeProcess.identifier(), List.of("merchant")))
                    .startsWith("503")
                    .contains("1,024");

            node.sendAll(1_024, 16, i -> abort(node, holders.get(i)));
            Awaitility.await().atMost(LIMIT).until(() -> waiters.stream().anyMatch(CompletableFuture::isDone));
            assertThat(waiters.stream().filter(CompletableFuture::isDone).map(CompletableFuture::join))
                    .singleElement()
                    .asString()
                    .startsWith("200");
        }
        try (LoadedNode node = new LoadedNode(directory, "512m")) {
            awaitWaiters(node, 1_023);
        }
    }

    @Test
    void limitsOfOneRequestWhileOthersQueueForASharedLock() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "256m")) {
            node.sendAll(150, 4, i -> lock(node, NodeProcess.identifier(), List.of("customer:" + i)));
            List<CompletableFuture<String>> waiters =
                    request(node, ids(150), i -> List.of("customer:" + i, "merchant"));
            awaitWaiters(node, waiters.size());

            assertThat(timed(node, "n".repeat(200), "7d", "1h")).startsWith("200");
            assertThat(timed(node, "n".repeat(201), "7d", "1h"))
                    .startsWith("400")
                    .contains("200 characters");
            assertThat(timed(node, "n", "8d", "1h")).startsWith("400").contains("concordat.max-lock-ttl");
            assertThat(timed(node, "n", "7d", "2h")).startsWith("400").contains("concordat.max-lifetime");
            String id = NodeProcess.identifier();
            assertThat(lock(node, id, names("full", 64))).startsWith("200");
            assertThat(lock(node, id, List.of("more"))).startsWith("413").contains("64");
        }
    }

    /** Each waiter holds a lock that the next one wants, and shares 62 free locks with 1,023 others. */
    @Test
    void allWaitersWithTheMostAndLongestNames() throws Exception {
        List<String> ids = ids(4_097);
        try (LoadedNode node = new LoadedNode(directory, "2g")) {
            node.sendAll(ids.size(), 16, i -> lock(node, ids.get(i), names("own" + i, 1)));
            List<CompletableFuture<String>> waiters = queue(
                    node,
                    ids.subList(1, ids.size()),
                    i -> Stream.concat(names("free" + i / 1_024, 62).stream(), names("own" + i, 1).stream())
                            .toList());
            assertThat(lock(node, NodeProcess.identifier(), names("own7", 1)))
                    .startsWith("503")
                    .contains("4,096");
            assertThat(node.send("GET", "/v1/locks?limit=500", ""))
                    .startsWith("200")
                    .contains("\"next\"");
            assertThat(node.send("POST", "/v1/cluster/snapshots", "")).startsWith("200");

            node.sendAll(ids.size(), 16, i -> abort(node, ids.get((i + 1) % ids.size())));
            assertThat(waiters).allSatisfy(waiter -> assertThat(waiter.join()).matches("(200|409).*"));
        }
    }

    @Test
    void allWaitersInDeadlocksLoseOneOfEachPair() throws Exception {
        List<String> ids = ids(4_096);
        try (LoadedNode node = new LoadedNode(directory, "2g")) {
            node.sendAll(ids.size(), 16, i -> lock(node, ids.get(i), List.of("own" + i)));
            List<CompletableFuture<String>> waiters = request(node, ids, i -> List.of("own" + (i + 2_048) % 4_096));

            assertThat(waiters.stream().map(CompletableFuture::join).filter(response -> !response.startsWith("200")))
                    .hasSize(2_048)
                    .allMatch(response -> response.contains("deadlock"));
        }
    }

    @Test
    void allLocksWithTheLongestNames() throws Exception {
        List<String> ids = ids(2_000);
        try (LoadedNode node = new LoadedNode(directory, "512m")) {
            node.sendAll(ids.size(), 16, i -> lock(node, ids.get(i), names("of" + i, 50)));
            assertThat(timed(node, "more", "1s", "1s")).startsWith("503").contains("100,000");
            assertThat(node.send("POST", "/v1/cluster/snapshots", "")).startsWith("200");

            node.sendAll(ids.size(), 64, i -> abort(node, ids.get(i)));
            assertThat(timed(node, "more", "1s", "1s")).startsWith("200");
        }
    }

    @Test
    void smallHeapRejectsFurtherWaitersAndStillGrantsFreeLocks() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "256m")) {
            assertThat(rejectedWaiters(node, 64))
                    .isNotEmpty()
                    .allMatch(
                            response -> response.startsWith("503") && response.contains("requests for locks are open"));
            assertThat(timed(node, "free", "1s", "1s")).startsWith("200");
        }
    }

    /** The buffers of the burst can make memory low until the next collection, so commits may be rejected meanwhile. */
    @Test
    void smallHeapRecoversFromABurstOfWaiters() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "256m")) {
            node.stopCommits();

            assertThat(rejectedWaiters(node, 4_096))
                    .allMatch(response -> response.startsWith("503"))
                    .anyMatch(response -> response.contains("-Xmx"));
            Awaitility.await().atMost(LIMIT).untilAsserted(() -> {
                assertThat(node.commit()).startsWith("200");
                assertThat(timed(node, "free", "1s", "1s")).startsWith("200");
            });
        }
    }

    /** Sends 4,096 requests for held locks, and returns the responses of those that do not wait. */
    private static List<String> rejectedWaiters(LoadedNode node, int atOnce) {
        node.sendAll(4, 1, i -> timed(node, "busy" + i, "1h", "0s"));
        List<CompletableFuture<String>> waiters = new ArrayList<>();
        while (waiters.size() < 4_096) {
            waiters.addAll(request(node, ids(atOnce), i -> List.of("busy" + i % 4)));
            Awaitility.await()
                    .atMost(LIMIT)
                    .until(() ->
                            waiters.stream().filter(waiter -> !waiter.isDone()).count()
                                    == node.process.metric("concordat_locks_waiting"));
        }
        return waiters.stream()
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .toList();
    }

    private static List<CompletableFuture<String>> queue(
            LoadedNode node, List<String> ids, IntFunction<List<String>> names) {
        List<CompletableFuture<String>> waiters = new ArrayList<>();
        while (waiters.size() < ids.size()) {
            int first = waiters.size();
            // The first waiter of a queue goes alone, because one that overtook it could close a cycle.
            int end = first % 1_024 == 0 ? first + 1 : (first / 256 + 1) * 256;
            waiters.addAll(request(node, ids.subList(first, end), i -> names.apply(first + i)));
            awaitWaiters(node, waiters.size());
        }
        return waiters;
    }

    private static List<CompletableFuture<String>> request(
            LoadedNode node, List<String> ids, IntFunction<List<String>> names) {
        return IntStream.range(0, ids.size())
                .mapToObj(i -> node.inBackground(() -> lock(node, ids.get(i), names.apply(i))))
                .toList();
    }

    private static void awaitWaiters(LoadedNode node, long count) {
        Awaitility.await()
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(node.process.metric("concordat_locks_waiting"))
                        .isEqualTo(count));
    }

    private static List<String> ids(int count) {
        return Stream.generate(NodeProcess::identifier).limit(count).toList();
    }

    /** Returns names of 200 characters that differ only at their end. */
    private static List<String> names(String group, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "x".repeat(188) + "%-9s:%02d".formatted(group, i))
                .toList();
    }

    private static String lock(LoadedNode node, String id, List<String> names) {
        return node.send(
                "PUT",
                "/v1/transactions/" + id + "/locks",
                "{'timeout':'10m','wait':'10m','names':['" + String.join("','", names) + "']}");
    }

    private static String timed(LoadedNode node, String name, String ttl, String wait) {
        return node.send("PUT", "/v1/locks/" + name, "{'holder':'h','ttl':'%s','wait':'%s'}".formatted(ttl, wait));
    }

    private static String abort(LoadedNode node, String id) {
        return node.send("POST", "/v1/transactions/" + id + "/abort", "{}");
    }
}
