package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reaches each of the coordinator's limits in limitations.md and architecture.md, with commits running alongside. */
@Tag("campaign")
class LimitsIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    Path directory = Path.of("");

    @Test
    void largestRequests() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "256m")) {
            node.sendAll(256, 32, i -> decide(node, "commit", padded(branches(64, "prepared"), 64 * 1_024)));
            node.sendAll(256, 32, i -> decide(node, "abort", padded(branches(64, "prepared"), 256 * 1_024)));
            node.sendAll(
                    8,
                    4,
                    i -> node.send(
                            "POST",
                            "/v1/outcomes",
                            "{'inquiries':["
                                    + joined(
                                            1_000,
                                            k -> "{'transaction':'" + NodeProcess.identifier()
                                                    + "','branch':'1','expired':true}")
                                    + "]}"));

            assertThat(decide(node, "commit", branches(65, "prepared")))
                    .startsWith("413")
                    .contains("64");
            assertThat(decide(node, "commit", padded("{}", 64 * 1_024 + 1)))
                    .startsWith("413")
                    .contains("64 KiB");
            assertThat(decide(node, "abort", padded("{}", 256 * 1_024 + 1)))
                    .startsWith("413")
                    .contains("256 KiB");
            assertThat(node.send("POST", "/v1/transactions", "{'timeout':'1h'}"))
                    .startsWith("201");
            assertThat(node.send("POST", "/v1/transactions", "{'timeout':'61m'}"))
                    .startsWith("400")
                    .contains("PT1H");
        }
    }

    /** The instances share only the last of their 256 databases. */
    @Test
    void allParticipantsAndAllInstancesOfOne() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "512m")) {
            node.sendAll(
                    1_000,
                    16,
                    i -> register(
                            node,
                            "large",
                            i,
                            joined(256, k -> "{'id':'%s','name':'db'}".formatted(k == 255 ? "shared" : i + "x" + k))));
            // The log's start takes one name.
            node.sendAll(9_998, 32, i -> register(node, "p" + i, 0, ""));

            assertThat(register(node, "large", 1_000, "")).startsWith("503").contains("1,000");
            assertThat(register(node, "more", 0, "")).startsWith("503").contains("10,000");
            assertThat(register(node, "large", 0, "")).startsWith("200");
            assertThat(node.send("GET", "/v1/participants", "")).contains("p9997");
        }
    }

    @Test
    void allOpenPolls() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "2g")) {
            IntFunction<String> poll = i -> node.send(
                    "POST", "/v1/polls", "{'participant':'p','channel':'c" + i + "','slot':0,'timeout':'10s'}");
            node.sendAll(4_096, 4_096, poll);

            List<CompletableFuture<String>> polls = IntStream.range(0, 5_000)
                    .mapToObj(i -> node.inBackground(() -> poll.apply(i)))
                    .toList();
            assertThat(polls.stream().map(CompletableFuture::join).filter(response -> !response.startsWith("200")))
                    .hasSizeBetween(1, 5_000 - 4_096)
                    .allMatch(response -> response.contains("4096 polls"));
        }
    }

    @Test
    void allRequestsThatWaitForParticipants() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "512m", "--concordat.await-limit=1m")) {
            List<CompletableFuture<String>> commits = new ArrayList<>();
            while (commits.size() < 768) {
                for (int i = 0; i < 32; i++) {
                    commits.add(node.inBackground(() -> decide(
                            node, "commit", "{'branches':[{'branch':'1','participant':'away','vote':'prepared'}]}")));
                }
                Awaitility.await()
                        .atMost(LIMIT)
                        .until(() -> node.process.metric("concordat_transactions_unfinished") == commits.size());
            }

            assertThat(commits).noneMatch(CompletableFuture::isDone);
            assertThat(decide(node, "commit", branches(1, "read-only"))).startsWith("200");
        }
    }

    @Test
    void allUnfinishedTransactions() throws Exception {
        try (LoadedNode node = new LoadedNode(directory, "6g")) {
            String commit = branches(1, "prepared").replace("{'await':'decision',", "");
            IntFunction<String> batch = i -> node.send(
                    "POST",
                    "/v1/commits",
                    "{'commits':[" + joined(64, k -> "{'transaction':'" + NodeProcess.identifier() + "'," + commit)
                            + "]}");
            node.sendAll(2_000_000 / 64 - 1, 4, batch);
            node.stopCommits();
            node.sendAll(1, 1, batch);

            assertThat(node.process.metric("concordat_transactions_unfinished")).isEqualTo(2_000_000);
            assertThat(decide(node, "commit", branches(1, "prepared")))
                    .startsWith("503")
                    .contains("2000000");
        }
    }

    private static String decide(LoadedNode node, String decision, String body) {
        return node.send(
                "POST",
                "/v1/transactions/" + NodeProcess.identifier() + "/" + decision,
                decision.equals("abort") ? body.replace("'await':'decision',", " ".repeat(19)) : body);
    }

    private static String register(LoadedNode node, String participant, int instance, String databases) {
        return node.send(
                "PUT",
                "/v1/participants/%s/instances/i%d".formatted(participant, instance),
                "{'channel':'c%d','ttl':'1h','databases':[%s]}".formatted(instance, databases));
    }

    /** Returns a commit whose branch ids have the maximum length. */
    private static String branches(int count, String vote) {
        return "{'await':'decision','branches':["
                + joined(count, i -> "{'branch':'1%031d','participant':'away%d','vote':'%s'}".formatted(i, i, vote))
                + "]}";
    }

    private static String padded(String body, int bytes) {
        return body + " ".repeat(bytes - body.length());
    }

    private static String joined(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }
}
