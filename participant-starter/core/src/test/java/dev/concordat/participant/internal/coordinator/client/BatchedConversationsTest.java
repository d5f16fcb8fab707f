package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.request.CommitBatchPlan;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Request;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;

/** Tests the requests with which concurrent conversations commit. */
@Timeout(60)
class BatchedConversationsTest {

    private static final Duration BUDGET = Duration.ofSeconds(30);
    private static final BranchRequest HELD = new BranchRequest("1", "bank", null, null, "i-1");
    private static final BranchRequest VOTED = new BranchRequest("1", "bank", "prepared", null);

    private final StubCoordinator coordinator = new StubCoordinator();
    private final CoordinatorClient client =
            TestClients.of(TestClients.settings(List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET));
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final List<CompletableFuture<CommitReply>> replies = new ArrayList<>();

    @AfterEach
    void stop() {
        release.complete(true);
        callers.shutdownNow();
        coordinator.close();
    }

    private void commit(BranchRequest branch) {
        TransactionId id = TransactionId.of(replies.size(), new byte[TransactionId.RANDOM_BYTES]);
        Map<BranchId, Long> receipts = branch.vote() == null ? Map.of(new BranchId("1"), 7L) : Map.of();
        replies.add(CompletableFuture.supplyAsync(
                () -> client.commit(
                        id, null, List.of(branch), new ReceiptTotals(receipts, true), BUDGET, BUDGET, false, null),
                callers));
    }

    /** Keeps single commits waiting, and adds pairs of commits until a batch is sent. Returns that batch. */
    private Request commitUntilBatched(Function<Request, Response> onBatch, BranchRequest first, BranchRequest second) {
        coordinator.respondWith(request -> {
            if (request.path().equals("/v1/commits")) {
                return onBatch.apply(request);
            }
            release.join();
            return StubCoordinator.committing(request);
        });
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .until(() -> {
                    commit(first);
                    commit(second);
                    return !batches().isEmpty();
                });
        release.complete(true);
        return batches().get(0);
    }

    private List<Request> batches() {
        return coordinator.requests().stream()
                .filter(request -> request.path().equals("/v1/commits"))
                .toList();
    }

    private static List<String> transactions(Request batch) {
        return JsonMapper.shared()
                .readTree(batch.body())
                .path("commits")
                .valueStream()
                .map(commit -> commit.path("transaction").asString())
                .toList();
    }

    private static Response forEach(Request batch, int status, String body) {
        return new Response(
                200,
                transactions(batch).stream()
                        .map(id -> "{\"transaction\":\"%s\",\"status\":%d,\"body\":%s}".formatted(id, status, body))
                        .collect(Collectors.joining(",", "{\"answers\":[", "]}")));
    }

    private static Response committed(Request batch) {
        return forEach(batch, 200, "{\"status\":\"committed\",\"decision\":\"commit\"}");
    }

    private void assertAllCommitted() {
        assertThat(replies).map(CompletableFuture::join).hasOnlyElementsOfType(CommitReply.Committed.class);
    }

    @Test
    void batchRequestsVotesAndReplacesTheRequestsOfItsCommits() {
        Request batch = commitUntilBatched(BatchedConversationsTest::committed, HELD, HELD);

        assertAllCommitted();
        assertThat(batch.body()).contains("\"requestVotes\":true", "0000000000000007");
        int batched =
                batches().stream().mapToInt(each -> transactions(each).size()).sum();
        assertThat(coordinator.decisions())
                .hasSize(replies.size() - batched)
                .hasSizeGreaterThanOrEqualTo(CommitBatchPlan.MAX_UNBATCHED);
    }

    @Test
    void commitsWithAllTheirVotesShareNoBatchWithConversations() {
        commitUntilBatched(BatchedConversationsTest::committed, HELD, VOTED);

        assertAllCommitted();
        assertThat(batches())
                .allMatch(batch ->
                        batch.body().contains("requestVotes") != batch.body().contains("prepared"));
    }

    @Test
    void commitsWithPendingVotesAreSentAloneOnce() {
        commitUntilBatched(
                batch -> forEach(batch, 503, "{\"type\":\"/concordat/problems/votes-pending\"}"), HELD, HELD);

        assertAllCommitted();
        assertThat(coordinator.decisions()).hasSameSizeAs(replies);
    }

    @Test
    void sendsEachCommitAloneAfterARejectedBatch() {
        Response unknownField = new Response(
                400, "{\"type\":\"urn:concordat:problem:invalid-request\",\"detail\":\"unknown field requestVotes\"}");

        commitUntilBatched(batch -> unknownField, HELD, HELD);

        assertAllCommitted();
        assertThat(coordinator.decisions()).hasSameSizeAs(replies);
    }
}
