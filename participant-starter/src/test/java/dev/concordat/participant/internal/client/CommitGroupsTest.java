package dev.concordat.participant.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.request.GroupPlan;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Tests which commits are batched, and the result that each gets from the shared request. */
class CommitGroupsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String REFUSED = "{\"type\":\"urn:concordat:problem:not-found\"}";

    /** A request that the node received: its transactions, and the pending response. */
    private record Sent(String path, List<String> transactions, CompletableFuture<RequestResult> answer) {}

    private final List<Sent> sent = new ArrayList<>();
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 7);
    private final List<Runnable> later = new ArrayList<>();
    private final CommitGroups groups = new CommitGroups(now::get, this::post, (task, delay) -> later.add(task));

    private CompletableFuture<RequestResult> post(String path, String body, Duration timeout) {
        List<String> transactions = JsonMapper.shared()
                .readTree(body)
                .path("commits")
                .valueStream()
                .map(commit -> commit.path("transaction").asString())
                .toList();
        return sent(path, transactions);
    }

    /** Advances the clock and runs the scheduled checks. */
    private void pass(Duration time) {
        now.addAndGet(time.toNanos());
        List<Runnable> due = List.copyOf(later);
        later.clear();
        due.forEach(Runnable::run);
    }

    private CompletableFuture<RequestResult> sent(String path, List<String> transactions) {
        CompletableFuture<RequestResult> answer = new CompletableFuture<>();
        sent.add(new Sent(path, transactions, answer));
        return answer;
    }

    private CompletableFuture<RequestResult> ask(String transaction) {
        return ask(transaction, 100);
    }

    private CompletableFuture<RequestResult> ask(String transaction, int length) {
        GroupedCommit commit =
                new GroupedCommit(transaction, List.of(new BranchRequest("1", "bank", "prepared", null)), null);
        return groups.ask(commit, new CommitGroups.Alone(length, TIMEOUT, () -> sent("alone", List.of(transaction))));
    }

    private List<CompletableFuture<RequestResult>> ask(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> ask("t" + i)).toList();
    }

    private Sent last() {
        return sent.get(sent.size() - 1);
    }

    private static RequestResult committed() {
        return new RequestResult.Answered(200, "{\"status\":\"committing\"}");
    }

    private static RequestResult answers(String... each) {
        return new RequestResult.Answered(200, "{\"answers\":[" + String.join(",", each) + "]}");
    }

    private static String answer(String transaction, int status, String body) {
        return "{\"transaction\":\"" + transaction + "\",\"status\":" + status + ",\"body\":" + body + "}";
    }

    @Test
    void commitIsSentAloneImmediatelyIfNoneIsInFlight() {
        ask(0, 1);
        last().answer().complete(committed());
        ask(1, 2);

        assertThat(sent).extracting(Sent::path).containsExactly("alone", "alone");
        assertThat(later).isEmpty();
    }

    @Test
    void waitingCommitsAreBatchedWhenTheResponseArrives() {
        ask(0, 4);
        assertThat(sent).hasSize(1);

        sent.get(0).answer().complete(committed());

        assertThat(sent).hasSize(2);
        assertThat(last().path()).isEqualTo("/v1/commits");
        assertThat(last().transactions()).containsExactly("t1", "t2", "t3");
    }

    /** The request's connection may be dead without any notification. */
    @Test
    void hangingRequestBlocksNoOtherCommit() {
        ask(0, 3);
        pass(GroupPlan.PATIENCE.minusNanos(1));
        assertThat(sent).hasSize(1);

        pass(Duration.ofNanos(1));

        assertThat(last().transactions()).containsExactly("t1", "t2");
        assertThat(later).isEmpty();
    }

    /** The wait limit may expire between the two calls. */
    @Test
    void commitThatJustHadToWaitSchedulesAnotherCheck() {
        GroupPlan<GroupPlan.Member> plan = new GroupPlan<>(CommitGroups.MOST_UNDER_WAY);
        GroupPlan.Member commit = mock();
        when(commit.isWanted()).thenReturn(true);
        plan.add(commit);
        assertThat(plan.next(0)).hasSize(1);
        plan.add(commit);
        assertThat(plan.next(GroupPlan.PATIENCE.toNanos() - 1)).isEmpty();

        assertThat(plan.lookAgainIn(GroupPlan.PATIENCE.toNanos())).isPositive();
    }

    @Test
    void unresponsiveNodeGetsFewRequests() {
        for (int i = 0; i < 3 * CommitGroups.MOST_UNDER_WAY; i++) {
            ask(i, i + 1);
            pass(GroupPlan.PATIENCE);
        }
        assertThat(sent).hasSize(CommitGroups.MOST_UNDER_WAY);

        sent.get(1).answer().complete(committed());

        assertThat(last().transactions()).hasSize(2 * CommitGroups.MOST_UNDER_WAY);
    }

    @Test
    void batchIsLimitedToTheCountThatANodeAccepts() {
        ask(0, 1 + Limits.MAX_COMMITS + 2);

        sent.get(0).answer().complete(committed());
        assertThat(last().transactions()).hasSize(Limits.MAX_COMMITS);

        last().answer().complete(committed());
        assertThat(last().transactions()).hasSize(2);
    }

    @Test
    void batchIsLimitedByTheBodySize() {
        ask(0, 1);
        var large = ask("large", Limits.MAX_BODY_BYTES / 2);
        var larger = ask("larger", Limits.MAX_BODY_BYTES / 2);

        sent.get(0).answer().complete(committed());

        assertThat(last().transactions()).containsExactly("large");
        assertThat(List.of(large, larger)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void commitCancelledBeforeSendingIsRemoved() {
        ask(0, 1);
        ask("given up").cancel(true);
        var wanted = ask("wanted");

        sent.get(0).answer().complete(committed());

        assertThat(last().transactions()).containsExactly("wanted");
        assertThat(wanted).isNotDone();
    }

    /** The batch of three commits that follows the first commit. */
    @Nested
    class AGroup {

        private final List<CompletableFuture<RequestResult>> replies;
        private final Sent group;

        AGroup() {
            ask(0, 1);
            replies = ask(4, 7);
            sent.get(0).answer().complete(committed());
            group = last();
        }

        @Test
        void returnsAResultForEachCommit() {
            group.answer()
                    .complete(answers(
                            answer("t4", 200, "{\"status\":\"committing\"}"),
                            answer("t5", 409, "{\"type\":\"/concordat/problems/transaction-aborted\"}"),
                            answer("t6", 503, "{\"type\":\"/concordat/problems/overloaded\"}")));

            assertThat(replies.get(0).join()).isEqualTo(committed());
            assertThat(replies.get(1).join())
                    .isInstanceOfSatisfying(RequestResult.Answered.class, answered -> assertThat(answered.status())
                            .isEqualTo(409));
            assertThat(replies.get(2).join()).isInstanceOf(RequestResult.NotDelivered.class);
        }

        @Test
        void isLostForEachCommitWithoutAResponse() {
            group.answer().complete(new RequestResult.Lost("the node died"));

            assertThat(replies).allMatch(reply -> reply.join() instanceof RequestResult.Lost);
        }

        @Test
        void decidesNothingWhenRejectedForOverload() {
            group.answer().complete(new RequestResult.NotDelivered("overloaded"));

            assertThat(replies).allMatch(reply -> reply.join() instanceof RequestResult.NotDelivered);
        }

        /** A commit never gets another transaction's response, nor a rejection, because it may have been decided. */
        @Test
        void isLostForCommitsWithMismatchedResults() {
            group.answer().complete(answers(answer("t4", 200, "{}"), answer("t6", 200, "{}")));

            assertThat(replies.get(0).join()).isInstanceOf(RequestResult.Answered.class);
            assertThat(replies.get(1).join()).isInstanceOf(RequestResult.Lost.class);
            assertThat(replies.get(2).join()).isInstanceOf(RequestResult.Lost.class);
        }

        @Test
        void fallsBackToSingleCommitsForAnOlderNode() {
            group.answer().complete(new RequestResult.Answered(404, REFUSED));

            assertThat(sent.subList(2, 5))
                    .extracting(Sent::path, Sent::transactions)
                    .containsExactly(
                            tuple("alone", List.of("t4")),
                            tuple("alone", List.of("t5")),
                            tuple("alone", List.of("t6")));
            ask(10, 20);
            assertThat(sent)
                    .hasSize(15)
                    .filteredOn(each -> each.path().equals("/v1/commits"))
                    .hasSize(1);

            now.addAndGet(GroupPlan.MEMORY.toNanos());
            ask(20, 22);
            assertThat(sent).hasSize(15);
        }

        @Test
        void isCancelledWhenNoCommitWaitsForIt() {
            replies.get(0).cancel(true);
            replies.get(1).cancel(true);
            assertThat(group.answer()).isNotCancelled();

            replies.get(2).cancel(true);
            assertThat(group.answer()).isCancelled();
        }
    }

    @Test
    void unsendableCommitDoesNotAffectOthers() {
        GroupedCommit commit = new GroupedCommit("t", List.of(), null);

        CompletableFuture<RequestResult> reply = groups.ask(commit, new CommitGroups.Alone(0, TIMEOUT, () -> {
            throw new IllegalStateException("no token");
        }));

        assertThat(reply.join()).isInstanceOf(RequestResult.NotDelivered.class);
        ask(0, 1);
        assertThat(sent).hasSize(1);
    }
}
