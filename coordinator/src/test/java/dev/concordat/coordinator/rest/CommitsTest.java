package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests several commits in one request. Each gets its own result, independently of the others and of the request. */
@SequentialApplicationTests
class CommitsTest {

    private static final String PREPARED = "[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\"}]";
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = directory.resolve("tokens");
        Files.writeString(tokens, """
            client  client  token-of-client-1234
            crowd   client  token-of-crowd-1234
            hasty   client  token-of-hasty-1234
            talker  client  token-of-talker-1234
            clinic  participant  token-of-clinic-1234
            """);
        node = RunningNode.start(
                directory.resolve("data"),
                "--concordat.security.token-file=" + tokens,
                "--concordat.security.rate-limit=50",
                "--management.observations.key-values.region=north");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Response post(String path, String body, String principal, String... more) {
        Stream<String> usual = Stream.of(
                "Content-Type", "application/json", "Authorization", "Bearer token-of-" + principal + "-1234");
        return node.send(
                "POST", path, body, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    }

    private static String one(TransactionId id) {
        return "{\"transaction\":\"" + id + "\",\"branches\":" + PREPARED + "}";
    }

    private static List<JsonNode> commit(String principal, Stream<String> commits) {
        Response response =
                post("/v1/commits", commits.collect(Collectors.joining(",", "{\"commits\":[", "]}")), principal);
        assertThat(response.status()).as(response.response().body()).isEqualTo(200);
        return response.json().path("answers").valueStream().toList();
    }

    private static List<Integer> statuses(List<JsonNode> responses) {
        return responses.stream()
                .map(response -> response.path("status").asInt())
                .toList();
    }

    @Test
    void abortedTransactionDoesNotPreventTheOtherCommits() {
        TransactionId aborted = node.newId();
        TransactionId wanted = node.newId();
        post("/v1/transactions/" + aborted + "/abort", "{}", "client");

        List<JsonNode> responses = commit("client", Stream.of(one(aborted), one(wanted)));

        assertThat(responses)
                .extracting(response -> response.path("transaction").asString())
                .containsExactly(aborted.value(), wanted.value());
        assertThat(statuses(responses)).containsExactly(409, 200);
        assertThat(responses.get(0).path("body").path("type").asString()).endsWith("transaction-aborted");
        assertThat(responses.get(1).path("body").path("decision").asString()).isEqualTo("commit");
    }

    /** After a lost response, each caller retries at the next node, alone or in a group. */
    @Test
    void retryAloneOrInAGroupReturnsTheSameResult() {
        TransactionId first = node.newId();
        TransactionId second = node.newId();
        String body = commit("client", Stream.of(one(first), one(second)))
                .get(0)
                .path("body")
                .path("decidedAt")
                .asString();

        Response alone = post(
                "/v1/transactions/" + first + "/commit",
                "{\"await\":\"decision\",\"branches\":" + PREPARED + "}",
                "client");
        List<JsonNode> repeated = commit("client", Stream.of(one(node.newId()), one(first), one(first)));

        assertThat(alone.text("decidedAt")).isEqualTo(body);
        assertThat(repeated.subList(1, 3))
                .allSatisfy(response -> assertThat(
                                response.path("body").path("decidedAt").asString())
                        .isEqualTo(body));
    }

    private static Response postAwaiting(String path, String body) {
        return post(path, body, "client", "Concordat-Await", "completion");
    }

    /** This lets the next read see the result. A slow commit must not keep the others waiting. */
    @Test
    void awaitingCompletionRespondsAfterTheBranchesHaveFinished() throws IOException {
        try (FixedResultParticipant done = new FixedResultParticipant("done", "");
                FixedResultParticipant slow = new FixedResultParticipant("retry", "not yet")) {
            Function<FixedResultParticipant, String> branches =
                    bank -> PREPARED.replace("\"vote\"", "\"callback\":\"" + bank.url() + "\",\"vote\"");
            Function<FixedResultParticipant, String> commit =
                    bank -> one(node.newId()).replace(PREPARED, branches.apply(bank));

            Response group = postAwaiting(
                    "/v1/commits", "{\"commits\":[" + commit.apply(slow) + "," + commit.apply(done) + "]}");
            Response alone = postAwaiting(
                    "/v1/transactions/" + node.newId() + "/commit",
                    "{\"await\":\"decision\",\"branches\":" + branches.apply(done) + "}");

            assertThat(group.json().path("answers").valueStream())
                    .extracting(response -> response.path("body").path("status").asString())
                    .containsExactly("committing", "committed");
            assertThat(alone.text("status")).isEqualTo("committed");
            assertThat(alone.json().path("branches").path(0).path("state").asString())
                    .isEqualTo("committed");
        }
    }

    @Test
    void minimalResponseHasOnlyTheStatus() {
        TransactionId id = node.newId();
        String[] headers = {"Prefer", "wait=1, return=minimal", "Concordat-Finishes", "no such channel"};
        String expected = "{\"transaction\":\"" + id + "\",\"status\":\"committing\"}";

        Response alone = post(
                "/v1/transactions/" + id + "/commit",
                "{\"await\":\"decision\",\"branches\":" + PREPARED + "}",
                "client",
                headers);
        Response group = post("/v1/commits", "{\"commits\":[" + one(id) + "]}", "client", headers);

        assertThat(alone.json()).hasToString(expected);
        assertThat(group.json().path("answers").path(0).path("body")).hasToString(expected);
    }

    @Test
    void commitsOfOneRequestShareOneOrTwoEntries() {
        long before = node.log().status().indices().applied();

        // Uses a separate caller, so that it consumes no other test's rate limit.
        assertThat(statuses(commit("crowd", IntStream.range(0, 40).mapToObj(i -> one(node.newId())))))
                .hasSize(40)
                .containsOnly(200);

        // Deliveries to an unregistered participant add no entries; Raft occasionally records its commit index.
        assertThat(node.log().status().indices().applied() - before).isLessThan(20);
    }

    /** Here each participant votes only after the other has received its vote request too. */
    @Test
    void votingRoundOfOneCommitDoesNotBlockTheOthers() throws IOException {
        CountDownLatch requested = new CountDownLatch(2);
        try (FixedResultParticipant participant = new FixedResultParticipant(() -> vote(requested), "")) {
            String silent = "{\"branch\":\"2\",\"participant\":\"bank-b\",\"callback\":\"" + participant.url() + "\"}";
            List<TransactionId> begun = Stream.of("one", "other")
                    .map(name -> post("/v1/transactions", "{\"name\":\"" + name + "\"}", "client")
                            .text("transaction"))
                    .map(TransactionId::parse)
                    .toList();
            begun.forEach(id -> assertThat(post("/v1/transactions/" + id + "/branches", silent, "client")
                            .status())
                    .isLessThan(300));

            assertThat(statuses(commit("client", begun.stream().map(CommitsTest::one))))
                    .containsExactly(200, 200);
        }
    }

    private static String vote(CountDownLatch requested) {
        requested.countDown();
        try {
            return requested.await(20, TimeUnit.SECONDS) ? "prepared" : "refused";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "refused";
        }
    }

    /** Registers an instance of the clinic, and returns a branch list with one branch that it holds. */
    private static String heldBy(String instance, String url) {
        Response lease = node.send(
                "PUT",
                "/v1/participants/clinic/instances/" + instance,
                "{\"url\":\"" + url + "\",\"ttl\":\"PT5M\"}",
                "Content-Type",
                "application/json",
                "Authorization",
                "Bearer token-of-clinic-1234");
        assertThat(lease.status()).as(lease.response().body()).isEqualTo(200);
        return "[{\"branch\":\"1\",\"participant\":\"clinic\",\"instance\":\"" + instance + "\"}]";
    }

    private static String one(TransactionId id, String branches) {
        return one(id).replace(PREPARED, branches);
    }

    private static String withReceipts(String commit, String sum) {
        return commit.replace("]}", "],\"receipts\":\"\\\"1\\\";sum=\\\"" + sum + "\\\"\"}");
    }

    private static List<JsonNode> commitRequestingVotes(String... commits) {
        Response response = post(
                "/v1/commits", "{\"requestVotes\":true,\"commits\":[" + String.join(",", commits) + "]}", "talker");
        assertThat(response.status()).as(response.response().body()).isEqualTo(200);
        return response.json().path("answers").valueStream().toList();
    }

    /** On a busy machine any vote can miss the shared round, so the check is repeated with new transactions. */
    private static void withPunctualVotes(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).untilAsserted(check);
    }

    @Test
    void commitsWithoutVotesShareOnePrepareOrderPerInstance() throws IOException {
        try (FixedResultParticipant first = new FixedResultParticipant("prepared", "");
                FixedResultParticipant second = new FixedResultParticipant("prepared", "")) {
            List<String> lists = List.of(heldBy("first", first.url()), heldBy("second", second.url()));

            withPunctualVotes(() -> {
                List<Integer> before = List.of(first.prepareOrders(), second.prepareOrders());

                List<JsonNode> responses = commitRequestingVotes(IntStream.range(0, 8)
                        .mapToObj(i -> one(node.newId(), lists.get(i % 2)))
                        .toArray(String[]::new));

                assertThat(statuses(responses)).hasSize(8).containsOnly(200);
                assertThat(List.of(first.prepareOrders(), second.prepareOrders()))
                        .containsExactly(before.get(0) + 1, before.get(1) + 1);
            });
        }
    }

    @Test
    void slowOrDeadInstanceLeavesOnlyItsOwnCommitsUndecided() throws IOException {
        CompletableFuture<String> slowVote = new CompletableFuture<>();
        try (FixedResultParticipant quick = new FixedResultParticipant("prepared", "");
                FixedResultParticipant slow = new FixedResultParticipant(slowVote::join, "")) {
            String atQuick = heldBy("quick", quick.url());
            String atSlow = heldBy("slow", slow.url());
            String atDead = atSlow.replace("slow", "without-a-lease");
            TransactionId late = node.newId();

            withPunctualVotes(() -> {
                List<JsonNode> responses =
                        commitRequestingVotes(one(late, atSlow), one(node.newId(), atDead), one(node.newId(), atQuick));

                assertThat(statuses(responses)).containsExactly(503, 503, 200);
                assertThat(responses.subList(0, 2))
                        .allMatch(response ->
                                response.path("body").path("type").asString().endsWith("/votes-pending"));
            });
            assertThat(node.log().applied().table().find(late)).isNull();

            slowVote.complete("prepared");
            Response alone = post(
                    "/v1/transactions/" + late + "/commit",
                    "{\"await\":\"decision\",\"branches\":" + atSlow + "}",
                    "client");
            assertThat(alone.text("decision")).isEqualTo("commit");
        } finally {
            slowVote.complete("refused");
        }
    }

    @Test
    void refusalOrWrongReceiptsAbortOnlyTheirOwnCommit() throws IOException {
        try (FixedResultParticipant willing = new FixedResultParticipant("prepared", "receipts=00000000000000ff");
                FixedResultParticipant refusing = new FixedResultParticipant("refused", "no")) {
            String atWilling = heldBy("willing", willing.url());
            String atRefusing = heldBy("refusing", refusing.url());

            withPunctualVotes(() -> {
                List<JsonNode> responses = commitRequestingVotes(
                        one(node.newId(), atRefusing),
                        withReceipts(one(node.newId(), atWilling), "00000000000000aa"),
                        withReceipts(one(node.newId(), atWilling), "00000000000000ff"),
                        withReceipts(one(node.newId(), atWilling), "no sum"),
                        one(node.newId()));

                assertThat(statuses(responses)).containsExactly(409, 409, 200, 400, 200);
                assertThat(responses.subList(0, 2))
                        .extracting(
                                response -> response.path("body").path("reason").asString())
                        .containsOnly("vote-refused");
                assertThat(responses.get(0).path("body").path("detail").asString())
                        .contains("(branch 1 refused: no)");
                assertThat(responses.get(1).path("body").path("detail").asString())
                        .contains("lost-call: ");
            });
        }
    }

    @Test
    void requiredReceiptsAbortOnlyAHolderThatIssuesThem() throws IOException {
        try (FixedResultParticipant issuing = new FixedResultParticipant("prepared", "receipts=00000000000000ff");
                FixedResultParticipant plain = new FixedResultParticipant("prepared", "")) {
            String atIssuing = heldBy("issuing", issuing.url());
            String[] required = {"Prefer", "return=minimal, receipts=required"};

            Response lost = commitAlone(atIssuing, required);

            assertThat(lost.status()).isEqualTo(409);
            assertThat(lost.text("detail")).startsWith("lost-call: ").contains("forward the header Concordat-Receipts");
            assertThat(commitAlone(heldBy("plain", plain.url()), required).status())
                    .isEqualTo(200);
            assertThat(commitAlone(atIssuing).status()).isEqualTo(200);
            withPunctualVotes(() -> {
                String batch = "{\"requestVotes\":true,\"commits\":[" + one(node.newId(), atIssuing) + ","
                        + withReceipts(one(node.newId(), atIssuing), "00000000000000ff") + "]}";
                JsonNode answers =
                        post("/v1/commits", batch, "talker", required).json().path("answers");

                assertThat(statuses(answers.valueStream().toList())).containsExactly(409, 200);
            });
        }
    }

    private static Response commitAlone(String branches, String... headers) {
        String body = "{\"await\":\"decision\",\"branches\":" + branches + "}";
        return post("/v1/transactions/" + node.newId() + "/commit", body, "talker", headers);
    }

    @Test
    void branchWithoutAVoteIsRejectedUnlessVotesAreRequested() {
        String commit = one(node.newId(), PREPARED.replace("\"vote\":\"prepared\"", "\"instance\":\"i-1\""));

        for (String flag : List.of("", "\"requestVotes\":false,")) {
            assertThat(post("/v1/commits", "{" + flag + "\"commits\":[" + commit + "]}", "client")
                            .slug())
                    .isEqualTo("invalid-request");
        }
    }

    /** Polls are timed without an observation, unlike commits. */
    @Test
    void pollHasTheSameMetricTagsAsACommit() {
        commit("client", Stream.of(one(node.newId())));
        Response poll = post(PollRequest.PATH, "{\"participant\":\"clinic\",\"channel\":\"c\",\"slot\":0}", "clinic");
        assertThat(poll.status()).isEqualTo(200);

        String count = "http_server_requests_seconds_count{error=\"none\",exception=\"none\",method=\"POST\","
                + "outcome=\"SUCCESS\",region=\"north\",status=\"200\",uri=\"";
        await().untilAsserted(() -> assertThat(
                        node.get("/actuator/prometheus").response().body())
                .contains(count + "/v1/commits\"} ", count + "/v1/polls\"} 1\n"));
    }

    @Test
    void eachCommitCountsAgainstTheCallersRateLimit() {
        List<Integer> statuses = statuses(commit("hasty", IntStream.range(0, 64).mapToObj(i -> one(node.newId()))));

        assertThat(statuses).contains(200, 429);
    }

    @Test
    void eachCommitHasItsOwnTrace() {
        TransactionId id = node.newId();
        String traced = one(id).replace("]}", "],\"traceparent\":\"00-" + TRACE + "-00f067aa0ba902b7-01\"}");

        List<JsonNode> responses = commit("client", Stream.of(traced, one(node.newId())));

        assertThat(responses)
                .extracting(response -> response.path("body").path("trace").asString(""))
                .containsExactly(TRACE, "");
    }

    /** A large body counts as more work than a small one, but never exceeds the node's capacity. */
    @Test
    void admitsABodyOfTheMaximumSize() {
        String body = "{\"commits\":[" + one(node.newId()) + "]";
        String padded = body + " ".repeat(Limits.MAX_BODY_BYTES - body.length() - 1) + "}";

        assertThat(post("/v1/commits", padded, "client").status()).isEqualTo(200);
    }

    @Test
    void overloadedNodeRejectsAllCommitsBeforeDecidingAny() {
        TransactionId id = node.newId();
        int taken = 0;
        while (node.admissionLimiter().tryAcquire(1)) {
            taken++;
        }
        try {
            assertThat(post("/v1/commits", "{\"commits\":[" + one(id) + "]}", "client")
                            .slug())
                    .isEqualTo("overloaded");
        } finally {
            node.admissionLimiter().release(taken);
        }
        assertThat(node.log().applied().table().find(id)).isNull();
    }
}
