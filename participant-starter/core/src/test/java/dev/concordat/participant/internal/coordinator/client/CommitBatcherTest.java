package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.coordinator.request.CommitBatchPlan;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Tests which commits are batched, and the result that each gets from the shared request. */
class CommitBatcherTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String REFUSED = "{\"type\":\"urn:concordat:problem:not-found\"}";

    /** A request that the node received: its transactions, and the pending response. */
    private record SentRequest(String path, List<String> transactions, CompletableFuture<RequestResult> response) {}

    private final List<SentRequest> sent = new ArrayList<>();
    private final List<String> origins = new ArrayList<>();
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 7);
    private final List<Runnable> scheduled = new ArrayList<>();
    private final CommitBatcher groups = new CommitBatcher(
            CommitBatchPlan.MAX_IN_FLIGHT, now::get, this::post, (task, delay) -> scheduled.add(task));

    private CompletableFuture<RequestResult> post(
            String path, String body, Map<String, String> headers, Duration timeout) {
        List<String> transactions = JsonMapper.shared()
                .readTree(body)
                .path("commits")
                .valueStream()
                .map(commit -> commit.path("transaction").asString())
                .toList();
        origins.add(headers.getOrDefault(OriginHeader.NAME, ""));
        return sent(path, transactions);
    }

    /** Advances the clock and runs the scheduled checks. */
    private void advance(Duration time) {
        now.addAndGet(time.toNanos());
        List<Runnable> due = List.copyOf(scheduled);
        scheduled.clear();
        due.forEach(Runnable::run);
    }

    private CompletableFuture<RequestResult> sent(String path, List<String> transactions) {
        CompletableFuture<RequestResult> response = new CompletableFuture<>();
        sent.add(new SentRequest(path, transactions, response));
        return response;
    }

    private CompletableFuture<RequestResult> submit(String transaction) {
        return submit(transaction, 100);
    }

    private CompletableFuture<RequestResult> submit(String transaction, int length) {
        return submit(transaction, length, "");
    }

    private CompletableFuture<RequestResult> submit(String transaction, int length, String origin) {
        GroupedCommit commit =
                new GroupedCommit(transaction, List.of(new BranchRequest("1", "bank", "prepared", null)), null, null);
        return groups.submit(
                commit,
                new CommitBatcher.SingleRequest(length, origin, TIMEOUT, () -> sent("alone", List.of(transaction))));
    }

    private List<CompletableFuture<RequestResult>> submit(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> submit("t" + i)).toList();
    }

    /** Leaves one request in flight, the only one in {@link #sent}, with so many commits that further ones wait. */
    private void occupy() {
        submit(-2 * CommitBatchPlan.MAX_UNBATCHED, 0);
        List<SentRequest> singles = List.copyOf(sent);
        sent.clear();
        singles.forEach(single -> single.response().complete(committed()));
    }

    private SentRequest last() {
        return sent.get(sent.size() - 1);
    }

    private static RequestResult committed() {
        return new RequestResult.Responded(200, "{\"status\":\"committing\"}");
    }

    private static RequestResult responses(String... each) {
        return new RequestResult.Responded(200, "{\"answers\":[" + String.join(",", each) + "]}");
    }

    private static String response(String transaction, int status, String body) {
        return "{\"transaction\":\"" + transaction + "\",\"status\":" + status + ",\"body\":" + body + "}";
    }

    private static String origin(String name) {
        return OriginHeader.of(new Origin("orders", name)).getOrDefault(OriginHeader.NAME, "");
    }

    @Test
    void fullBatchOfOneLongNameIsOneRequest() {
        occupy();
        String name = "\u20ac".repeat(100);
        for (int i = 0; i < Limits.MAX_COMMITS; i++) {
            var unused = submit("t" + i, 100, origin(name));
        }

        advance(CommitBatchPlan.MAX_LINGER);

        assertThat(sent.get(sent.size() - 1).transactions()).hasSize(Limits.MAX_COMMITS);
        assertThat(OriginHeader.read(origins.get(origins.size() - 1), Limits.MAX_COMMITS))
                .containsOnly(new Origin("orders", name));
    }

    @Test
    void splitsABatchWhoseDistinctNamesWouldExceedTheHeaderLimit() {
        occupy();
        String name = "\u20ac".repeat(90);
        for (int i = 0; i < 10; i++) {
            var unused = submit("t" + i, 100, origin(name + i));
        }

        advance(CommitBatchPlan.MAX_LINGER);

        assertThat(sent.get(1).transactions()).containsExactly("t0", "t1");
        assertThat(OriginHeader.read(origins.get(1), 2))
                .containsExactly(new Origin("orders", name + 0), new Origin("orders", name + 1));
    }

    @Test
    void fewCommitsDoNotWaitForEachOther() {
        submit(0, 4);
        last().response().complete(committed());
        submit(4, 5);

        assertThat(sent).extracting(SentRequest::path).hasSize(5).containsOnly("alone");
        assertThat(scheduled).isEmpty();
    }

    @Test
    void waitingCommitsAreBatchedWhenTheResponseArrives() {
        occupy();
        submit(1, 4);
        assertThat(sent).hasSize(1);

        sent.get(0).response().complete(committed());

        assertThat(sent).hasSize(2);
        assertThat(last().path()).isEqualTo("/v1/commits");
        assertThat(last().transactions()).containsExactly("t1", "t2", "t3");
    }

    /** The request's connection may be dead without any notification. */
    @Test
    void hangingRequestBlocksNoOtherCommit() {
        occupy();
        submit(1, 3);
        advance(CommitBatchPlan.MAX_LINGER.minusNanos(1));
        assertThat(sent).hasSize(1);

        advance(Duration.ofNanos(1));

        assertThat(last().transactions()).containsExactly("t1", "t2");
        assertThat(scheduled).isEmpty();
    }

    /** The wait limit may expire between the two calls. */
    @Test
    void commitThatJustHadToWaitSchedulesAnotherCheck() {
        CommitBatchPlan<CommitBatchPlan.Item> plan = new CommitBatchPlan<>(CommitBatchPlan.MAX_IN_FLIGHT);
        CommitBatchPlan.Item commit = mock();
        when(commit.isAwaited()).thenReturn(true);
        IntStream.range(0, 4).forEach(i -> plan.add(commit));
        assertThat(plan.next(0)).hasSize(4);
        plan.add(commit);
        assertThat(plan.next(CommitBatchPlan.MAX_LINGER.toNanos() - 1)).isEmpty();

        assertThat(plan.nextCheckDelay(CommitBatchPlan.MAX_LINGER.toNanos())).isPositive();
    }

    @Test
    void unresponsiveNodeGetsFewRequests() {
        for (int i = 0; i < 3 * CommitBatchPlan.MAX_IN_FLIGHT; i++) {
            submit(i, i + 1);
            advance(CommitBatchPlan.MAX_LINGER);
        }
        assertThat(sent).hasSize(CommitBatchPlan.MAX_IN_FLIGHT);

        sent.get(1).response().complete(committed());

        assertThat(last().transactions()).hasSize(2 * CommitBatchPlan.MAX_IN_FLIGHT);
    }

    /** Each of them may wait for a vote until its voting timeout. */
    @Test
    void commitsThatNeedVotesHaveNoLimitOnRequests() {
        CommitBatchPlan<CommitBatchPlan.Item> plan = new CommitBatchPlan<>(CommitBatchPlan.maxInFlight(true));
        CommitBatchPlan.Item commit = mock();
        when(commit.isAwaited()).thenReturn(true);

        for (int i = 0; i < 3 * CommitBatchPlan.MAX_IN_FLIGHT; i++) {
            plan.add(commit);
            assertThat(plan.next(i * CommitBatchPlan.MAX_LINGER.toNanos())).hasSize(1);
        }
    }

    @Test
    void receiptsCountTowardsTheBodySize() {
        occupy();
        for (String transaction : List.of("first", "second")) {
            GroupedCommit commit =
                    new GroupedCommit(transaction, List.of(), null, "\"".repeat(Limits.MAX_BODY_BYTES / 4));
            var unused = groups.submit(
                    commit, new CommitBatcher.SingleRequest(1, "", TIMEOUT, () -> sent("alone", List.of(transaction))));
        }

        sent.get(0).response().complete(committed());

        assertThat(sent.get(1).transactions()).containsExactly("first");
    }

    @Test
    void batchIsLimitedToTheCountThatANodeAccepts() {
        occupy();
        submit(0, Limits.MAX_COMMITS + 2);

        sent.get(0).response().complete(committed());
        assertThat(last().transactions()).hasSize(Limits.MAX_COMMITS);

        last().response().complete(committed());
        assertThat(last().transactions()).hasSize(2);
    }

    @Test
    void batchIsLimitedByTheBodySize() {
        occupy();
        var large = submit("large", Limits.MAX_BODY_BYTES / 2);
        var larger = submit("larger", Limits.MAX_BODY_BYTES / 2);

        sent.get(0).response().complete(committed());

        assertThat(sent.get(1).transactions()).containsExactly("large");
        assertThat(List.of(large, larger)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void commitCancelledBeforeSendingIsRemoved() {
        occupy();
        submit("given up").cancel(true);
        var wanted = submit("wanted");

        sent.get(0).response().complete(committed());

        assertThat(last().transactions()).containsExactly("wanted");
        assertThat(wanted).isNotDone();
    }

    /** The batch of three commits that follows the first request. */
    @Nested
    class Batch {

        private final List<CompletableFuture<RequestResult>> replies;
        private final SentRequest group;

        Batch() {
            occupy();
            replies = submit(4, 7);
            sent.get(0).response().complete(committed());
            group = last();
        }

        @Test
        void returnsAResultForEachCommit() {
            group.response()
                    .complete(responses(
                            response("t4", 200, "{\"status\":\"committing\"}"),
                            response("t5", 409, "{\"type\":\"/concordat/problems/transaction-aborted\"}"),
                            response("t6", 503, "{\"type\":\"/concordat/problems/overloaded\"}")));

            assertThat(replies.get(0).join()).isEqualTo(committed());
            assertThat(replies.get(1).join())
                    .isInstanceOfSatisfying(
                            RequestResult.Responded.class,
                            responded -> assertThat(responded.status()).isEqualTo(409));
            assertThat(replies.get(2).join()).isInstanceOf(RequestResult.NotDelivered.class);
        }

        @Test
        void isLostForEachCommitWithoutAResponse() {
            group.response().complete(new RequestResult.Lost("the node died"));

            assertThat(replies).allMatch(reply -> reply.join() instanceof RequestResult.Lost);
        }

        @Test
        void decidesNothingWhenRejectedForOverload() {
            group.response().complete(new RequestResult.NotDelivered("overloaded"));

            assertThat(replies).allMatch(reply -> reply.join() instanceof RequestResult.NotDelivered);
        }

        /** A commit never gets another transaction's response, nor a rejection, because it may have been decided. */
        @Test
        void isLostForCommitsWithMismatchedResults() {
            group.response().complete(responses(response("t4", 200, "{}"), response("t6", 200, "{}")));

            assertThat(replies.get(0).join()).isInstanceOf(RequestResult.Responded.class);
            assertThat(replies.get(1).join()).isInstanceOf(RequestResult.Lost.class);
            assertThat(replies.get(2).join()).isInstanceOf(RequestResult.Lost.class);
        }

        @Test
        void fallsBackToSingleCommitsIfABatchIsRejected() {
            group.response().complete(new RequestResult.Responded(404, REFUSED));

            assertThat(sent.subList(2, 5))
                    .extracting(SentRequest::path, SentRequest::transactions)
                    .containsExactly(
                            tuple("alone", List.of("t4")),
                            tuple("alone", List.of("t5")),
                            tuple("alone", List.of("t6")));
            submit(10, 20);
            assertThat(sent)
                    .hasSize(15)
                    .filteredOn(each -> each.path().equals("/v1/commits"))
                    .hasSize(2);

            now.addAndGet(CommitBatchPlan.BATCHING_BACKOFF.toNanos());
            submit(20, 25);
            assertThat(sent).hasSize(16);
        }

        private void respondWithPendingVotesOfTheSecond() {
            group.response()
                    .complete(responses(
                            response("t4", 200, "{}"),
                            response("t5", 503, "{\"type\":\"/concordat/problems/votes-pending\"}"),
                            response("t6", 200, "{}")));
        }

        @Test
        void commitWithPendingVotesIsSentAloneAndDelaysNoOther() {
            respondWithPendingVotesOfTheSecond();

            assertThat(replies).map(CompletableFuture::isDone).containsExactly(true, false, true);
            assertThat(last().path()).isEqualTo("alone");
            assertThat(last().transactions()).containsExactly("t5");

            last().response().complete(committed());

            assertThat(replies.get(1)).isCompletedWithValue(committed());
        }

        /** The single request may have decided, although the batch has not. */
        @Test
        void commitWithPendingVotesIsLostIfItsOwnRequestIs() {
            respondWithPendingVotesOfTheSecond();

            last().response().complete(new RequestResult.Lost("the node died"));

            assertThat(replies.get(1).join()).isInstanceOf(RequestResult.Lost.class);
        }

        @Test
        void cancelledCommitWithPendingVotesIsNotSentAgain() {
            replies.get(1).cancel(true);

            respondWithPendingVotesOfTheSecond();

            assertThat(last()).isSameAs(group);
        }

        @Test
        void cancellingACommitWithPendingVotesCancelsItsOwnRequest() {
            respondWithPendingVotesOfTheSecond();

            replies.get(1).cancel(true);

            assertThat(last().response()).isCancelled();
        }

        @Test
        void pendingVotesLeaveBatchingOn() {
            respondWithPendingVotesOfTheSecond();
            int earlier = sent.size();

            submit(10, 20);

            assertThat(sent).hasSize(earlier + CommitBatchPlan.MAX_UNBATCHED);
        }

        @Test
        void isCancelledWhenNoCommitWaitsForIt() {
            replies.get(0).cancel(true);
            replies.get(1).cancel(true);
            assertThat(group.response()).isNotCancelled();

            replies.get(2).cancel(true);
            assertThat(group.response()).isCancelled();
        }
    }

    @Test
    void unsendableCommitDoesNotAffectOthers() {
        GroupedCommit commit = new GroupedCommit("t", List.of(), null, null);

        CompletableFuture<RequestResult> reply =
                groups.submit(commit, new CommitBatcher.SingleRequest(0, "", TIMEOUT, () -> {
                    throw new IllegalStateException("no token");
                }));

        assertThat(reply.join()).isInstanceOf(RequestResult.NotDelivered.class);
        submit(0, 1);
        assertThat(sent).hasSize(1);
    }
}
