package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.CommitListener;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Markers;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests conversations, in which calls of one global transaction share a local transaction, as the caller and the
 * coordinator see them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConversationIT {

    private static final Duration TIME = Duration.ofSeconds(20);

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes bank;
    private int transactions;
    private String instance = "";
    private String held = "";
    private String transaction = "";

    @BeforeAll
    void start() {
        bank = RunningNotes.start(
                "bank",
                coordinator,
                "concordat.participant.instance=i-7",
                "concordat.participant.max-held=2",
                "concordat.recovery.grace=200ms",
                "concordat.recovery.interval=100ms");
        await().until(() -> !incarnations().isEmpty());
        instance = incarnations().get(0);
        held = "\"1\";participant=\"bank\";instance=\"" + instance + "\"";
    }

    /**
     * Returns the per-process names that the instance registers alongside its configured name. They distinguish it from
     * another process with the same configured name.
     */
    private List<String> incarnations() {
        return coordinator.requests().stream()
                .map(StubCoordinator.Request::path)
                .filter(path -> path.contains("/instances/i-7."))
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .toList();
    }

    @AfterAll
    void stop() {
        // A shutdown waits for the outcomes of listeners.
        coordinator.respondWith(request -> StubCoordinator.answering(request, "abort"));

        bank.close();
        coordinator.close();
    }

    @BeforeEach
    void setUp() {
        bank.clear();
        coordinator.reset();
        newTransaction();
    }

    private void newTransaction() {
        byte[] random = new byte[10];
        random[9] = (byte) ++transactions;
        transaction = TransactionId.of(System.currentTimeMillis(), random).value();
    }

    @Test
    void firstCallStaysOpenAndNamesTheHoldingInstance() throws Exception {
        HttpResponse<String> first = call("/write/a", "1");

        assertThat(first.statusCode()).isEqualTo(200);
        assertThat(branches(first)).isEqualTo(held);
        assertThat(first.headers().firstValue("Concordat-Branches").orElseThrow())
                .containsPattern(Markers.MARKER);
        assertThat(bank.prepared()).isEmpty();
        assertThat(bank.notes()).isEmpty();
        assertThat(sessions()).hasSize(1);
        order("abort");
    }

    @Test
    void laterCallsSeeEarlierWritesAndReturnTheSameItem() throws Exception {
        call("/write/a", "1");
        HttpResponse<String> second = call("/write/b", "2");
        HttpResponse<String> third = call("/read", "3");

        assertThat(branches(second)).isEqualTo(held);
        assertThat(branches(third)).isEqualTo(held);
        assertThat(third.body()).isEqualTo("2");
        order("abort");
    }

    @Test
    void preparesOnceOnRequestAndCommitsAllCalls() throws Exception {
        call("/write/a", "1");
        call("/write/b", "2");

        assertThat(order("prepare")).contains("\"result\":\"prepared\"");
        assertThat(order("prepare")).contains("\"result\":\"prepared\"");
        assertThat(bank.prepared()).hasSize(1);
        assertThat(sessions()).isEmpty();
        assertThat(order("commit")).contains("\"result\":\"done\"");
        assertThat(order("commit")).contains("\"result\":\"done\"");

        assertThat(bank.notes()).containsExactly("a", "b");
        assertThat(bank.fence()).containsExactly("1 work");
    }

    @Test
    void afterCommitCallbacksOfEachCallWaitForTheOutcome() throws Exception {
        call("/write/a", "1");
        call("/write/b", "2");
        order("prepare");
        List<String> received = bank.bean(CommitListener.class).received();

        assertThat(received).isEmpty();
        order("commit");
        reportCommitted(transaction);

        await().untilAsserted(() -> assertThat(received).hasSize(2));
        assertThat(bank.bean(CommitListener.class).requests())
                .containsEntry("b", "127.0.0.1:" + bank.port() + "/write/b");
    }

    @Test
    void failedCallIsUndoneAndEarlierCallsAreKept() throws Exception {
        call("/write/a", "1");
        HttpResponse<String> failed = call("/write-then-fail/b", "2");
        HttpResponse<String> rolledBack = call("/write/a", "3");
        call("/write/c", "4");

        assertThat(failed.statusCode()).isEqualTo(409);
        assertThat(branches(failed)).isEmpty();
        assertThat(rolledBack.statusCode()).as("the key is there already").isEqualTo(500);
        assertThat(branches(rolledBack)).isEmpty();
        order("prepare");
        order("commit");
        assertThat(bank.notes()).containsExactly("a", "c");
    }

    @Test
    void failedFirstCallLeavesNothingAndTheNextStartsAgain() throws Exception {
        HttpResponse<String> failed = call("/write-then-fail/a", "1");

        assertThat(branches(failed)).isEmpty();
        assertThat(sessions()).isEmpty();
        HttpResponse<String> second = call("/write/b", "2");
        assertThat(branches(second)).isEqualTo(held.replace("\"1\"", "\"2\""));
        assertThat(order("prepare", "2")).contains("\"result\":\"prepared\"");
        order("commit", "2");
        assertThat(bank.notes()).containsExactly("b");
    }

    @Test
    void localTransactionsOfOneCallFormOneUnitOfWork() throws Exception {
        HttpResponse<String> first = call("/twice/a", "1");
        call("/twice/b", "2");

        assertThat(branches(first)).isEqualTo(held);
        order("prepare");
        order("commit");
        assertThat(bank.notes()).containsExactly("a-1", "a-2", "b-1", "b-2");
    }

    @Test
    void abortRollsBackImmediatelyAndRejectsLateWork() throws Exception {
        call("/write/a", "1");

        assertThat(order("abort")).contains("\"result\":\"done\"");

        assertThat(sessions()).isEmpty();
        assertThat(call("/write/b", "2").statusCode()).isEqualTo(409);
        assertThat(order("prepare")).contains("\"result\":\"refused\"");
        assertThat(bank.fence()).containsExactly("1 tombstone");
    }

    @Test
    @Tag("slow")
    void rejectsACallAfterTheVote() throws Exception {
        call("/write/a", "1");
        order("prepare");

        HttpResponse<String> late = call("/write/b", "2");

        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(late.body()).contains("voted already");
        order("commit");
        assertThat(bank.notes()).containsExactly("a");
    }

    @Test
    void timedOutConversationIsRolledBackAndRejected() throws Exception {
        call("/write/a", "1", Duration.ofMillis(500));

        await().untilAsserted(() -> assertThat(sessions()).isEmpty());

        assertThat(call("/write/b", "2").statusCode()).isEqualTo(409);
        assertThat(order("prepare")).contains("\"result\":\"refused\"");
    }

    @Test
    void readOnlyConversationVotesReadOnlyEveryTime() throws Exception {
        call("/read", "1");

        assertThat(order("prepare")).contains("\"result\":\"read-only\"");
        assertThat(order("prepare")).contains("\"result\":\"read-only\"");
        assertThat(bank.prepared()).isEmpty();
        assertThat(sessions()).isEmpty();
    }

    @Test
    void concurrentCallsRunSequentially() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> calls = new ArrayList<>();
        for (int i = 1; i <= 8; i++) {
            calls.add(bank.client().callAsync("/write/" + i, header(Integer.toString(i), Duration.ofSeconds(20))));
        }
        List<String> items = calls.stream()
                .map(CompletableFuture::join)
                .map(ConversationIT::branches)
                .distinct()
                .toList();

        assertThat(items).hasSize(1);
        String first = items.get(0).substring(1, 2);
        assertThat(order("prepare", first)).contains("\"result\":\"prepared\"");
        order("commit", first);
        assertThat(bank.notes()).hasSize(8);
    }

    @Test
    void reentrantCallContinuesInTheSameLocalTransaction() throws Exception {
        HttpResponse<String> outer = call("/nested/" + bank.port() + "/a", "1");

        assertThat(outer.statusCode()).isEqualTo(200);
        assertThat(branches(outer)).isEqualTo(held);
        order("prepare");
        order("commit");
        assertThat(bank.notes()).containsExactly("a-inner", "a-outer");
    }

    @Test
    void duplicateCallPreventsTheCommit() throws Exception {
        call("/write/a", "1");
        call("/write/b", "2");

        assertThat(call("/write/c", "2").statusCode()).isEqualTo(409);

        assertThat(order("prepare")).contains("\"result\":\"refused\"").contains("twice");
        assertThat(bank.prepared()).isEmpty();
        assertThat(sessions()).isEmpty();
    }

    @Test
    @Tag("slow")
    void limitsTheNumberOfHeldTransactions() throws Exception {
        String first = transaction;
        call("/write/a", "1");
        newTransaction();
        String second = transaction;
        call("/write/b", "1");
        newTransaction();

        HttpResponse<String> third = call("/write/c", "1");

        assertThat(third.statusCode()).isEqualTo(503);
        assertThat(third.body()).contains("overloaded").contains("max-held");
        assertThat(third.headers().firstValue("Retry-After")).isPresent();
        assertThat(branches(third)).isEmpty();
        for (String one : List.of(first, second)) {
            transaction = one;
            order("abort");
        }
        newTransaction();
        assertThat(call("/write/c", "1").statusCode()).isEqualTo(200);
        order("abort");
    }

    /** Runs a conversation whose local transaction finds no place at its begin. {@code afterwards} gets that work, and can retry it. */
    private void afterRefusedBegin(Consumer<Runnable> afterwards) throws Exception {
        Runnable write = () -> bank.bean(TransactionTemplate.class)
                .executeWithoutResult(
                        status -> bank.bean(JdbcTemplate.class).update("insert into note values ('retried')"));
        String first = transaction;
        call("/write/a", "1");
        newTransaction();
        call("/write/b", "1");
        try {
            bank.bean(GlobalTransactionTemplate.class)
                    .execute(GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_REQUEST), global -> {
                        // Ends the wait for a place at once.
                        Thread.currentThread().interrupt();
                        Throwable refusal = catchThrowable(write::run);
                        Thread.interrupted();
                        order("abort");
                        assertThat(refusal)
                                .isInstanceOf(BranchRefusedException.class)
                                .hasMessageContaining("max-held");
                        afterwards.accept(write);
                        return true;
                    });
        } finally {
            transaction = first;
            order("abort");
        }
    }

    @Test
    void caughtRefusalOfABeginAborts() {
        assertThatThrownBy(() -> afterRefusedBegin(write -> {})).isInstanceOf(GlobalTransactionAbortedException.class);
    }

    @Test
    void abortUndoesTheRetryOfARefusedBegin() {
        IllegalStateException declined = new IllegalStateException("the payment was declined");

        assertThatThrownBy(() -> afterRefusedBegin(write -> {
                    write.run();
                    throw declined;
                }))
                .isSameAs(declined);

        assertThat(bank.notes()).isEmpty();
        await().untilAsserted(() -> assertThat(sessions()).isEmpty());
    }

    @Test
    void inquiryEndsAHeldBranchThatMissedTheDecision() throws Exception {
        call("/write/a", "1");
        coordinator.respondWith(request -> request.path().endsWith("/v1/outcomes")
                ? new StubCoordinator.Response(
                        200,
                        "{\"outcomes\":[{\"transaction\":\"" + transaction
                                + "\",\"branch\":\"1\",\"outcome\":\"abort\"}]}")
                : StubCoordinator.committing(request));

        await().untilAsserted(() -> assertThat(sessions()).isEmpty());

        assertThat(order("prepare")).contains("\"result\":\"refused\"");
    }

    @Test
    void sessionKilledBetweenCallsCannotContinueOrVote() throws Exception {
        call("/write/a", "1");
        bank.query("select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'held %'"
                + " and datname = current_database()");

        assertThat(call("/write/b", "2").statusCode()).isGreaterThanOrEqualTo(400);

        assertThat(call("/write/c", "3").statusCode()).isEqualTo(409);
        assertThat(order("prepare")).contains("\"result\":\"refused\"");
        assertThat(bank.prepared()).isEmpty();
    }

    @Test
    void sessionKilledBeforeTheVoteVotesRefused() throws Exception {
        call("/write/a", "1");
        bank.query("select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'held %'"
                + " and datname = current_database()");

        assertThat(order("prepare")).contains("\"result\":\"refused\"");
        assertThat(order("prepare")).contains("\"result\":\"refused\"");
        assertThat(bank.prepared()).isEmpty();
    }

    @Test
    void commitWithoutAVoteIsAHazardAndRollsBack() throws Exception {
        call("/write/a", "1");

        assertThat(order("commit")).contains("\"result\":\"hazard\"");

        assertThat(sessions()).isEmpty();
        assertThat(bank.notes()).isEmpty();
    }

    @Test
    void refusesAVoteRequestMeantForAnotherInstance() throws Exception {
        call("/write/a", "1");

        List<BranchResult> votes =
                bank.client().orders().execute("prepare", List.of(new BranchCall(transaction, "1")), "i-7");

        assertThat(votes).extracting(BranchResult::result).containsExactly("refused");
        assertThat(sessions()).isEmpty();
    }

    @Test
    @Tag("slow")
    void participantRollsBackItsConversationAtShutdown() throws Exception {
        RunningNotes other = RunningNotes.start(
                bank.database(),
                "bank",
                coordinator,
                "concordat.participant.instance=i-9",
                "concordat.participant.drain=300ms");
        HttpResponse<String> held =
                other.client().call("/write/a", earlyPrepareHeader("1", TIME) + ";prepare=on-request");
        assertThat(branches(held)).contains("instance=\"i-9.").doesNotContain("vote");
        assertThat(sessions()).hasSize(1);

        other.close();

        assertThat(sessions()).isEmpty();
        assertThat(bank.notes()).isEmpty();
    }

    @Test
    void initiatorsLocalTransactionsAlsoFormOneConversation() {
        Journeys journeys = bank.bean(Journeys.class);
        journeys.inConversation(() -> {
            bank.bean(Notes.class).write("a");
            bank.bean(Notes.class).write("b");
            assertThat(bank.bean(Notes.class).readInTransaction()).containsExactly("a", "b");
        });

        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.body())
                        .contains("{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\"}"));
        assertThat(sessions()).as("nobody has to ask for what is here").isEmpty();
        assertThat(bank.prepared()).hasSize(1);
    }

    @Test
    void failingInitiatorEndsTheConversationImmediately() {
        Journeys journeys = bank.bean(Journeys.class);
        assertThatThrownBy(() -> journeys.inConversation(() -> {
                    bank.bean(Notes.class).write("a");
                    throw new IllegalStateException("changed my mind");
                }))
                .hasMessage("changed my mind");

        assertThat(sessions()).isEmpty();
        assertThat(bank.notes()).isEmpty();
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    @Tag("slow")
    class AtAnotherInstance {

        private RunningNotes other;

        @BeforeAll
        void startAnother() {
            other = RunningNotes.start(bank.database(), "bank", coordinator, "concordat.participant.instance=i-8");
        }

        @AfterAll
        void stopOther() {
            other.close();
        }

        @Test
        void laterCallIsForwardedToTheHoldingInstance() throws Exception {
            coordinator.respondWith(request -> participants(request, instance, bank.url("/concordat")));
            call("/write/a", "1");

            HttpResponse<String> written = at(other, "/write/b", "2");
            HttpResponse<String> read = at(other, "/read?x=%20y", "3");
            HttpResponse<String> failed = at(other, "/write-then-fail/c", "4");

            assertThat(written.statusCode()).isEqualTo(200);
            assertThat(written.body()).hasSize(20_000);
            assertThat(branches(written)).isEqualTo(held);
            assertThat(read.body()).isEqualTo("2");
            assertThat(failed.statusCode()).isEqualTo(409);
            assertThat(branches(failed)).isEmpty();
            assertThat(at(other, "/stale", "5").headers().firstValue("Concordat-Call"))
                    .hasValueSatisfying(decision -> assertThat(decision).endsWith(";conflict=version"));
            order("prepare");
            order("commit");
            assertThat(bank.notes()).containsExactly("a", "b");
        }

        @Test
        void abortAtAnotherInstancePreventsTheHolderFromPreparing() throws Exception {
            call("/write/a", "1");

            assertThat(orderAt(other, "abort", "1")).contains("\"result\":\"done\"");

            assertThat(order("prepare")).contains("\"result\":\"refused\"");
            assertThat(bank.prepared()).isEmpty();
            assertThat(sessions()).isEmpty();
        }

        @Test
        void callbacksReceiveOutcomesDeliveredToAnotherInstance() throws Exception {
            List<String> received = bank.bean(CommitListener.class).received();
            bank.client().call("/write/aborted", earlyPrepareHeader("1", TIME));
            orderAt(other, "abort", "1");
            newTransaction();
            bank.client().call("/write/early", earlyPrepareHeader("1", TIME));
            orderAt(other, "commit", "1");
            String early = transaction;
            newTransaction();
            call("/write/held", "1");
            order("prepare");
            assertThat(received).doesNotContain("held");

            orderAt(other, "commit", "1");

            reportCommitted(early, transaction);
            await().atMost(TIME).untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder("early", "held"));
            assertThat(other.bean(CommitListener.class).received()).isEmpty();
        }

        @Test
        void unknownHolderIsReportedWithTheRemedy() throws Exception {
            call("/write/a", "1");

            HttpResponse<String> refused = at(other, "/write/b", "2");

            assertThat(refused.statusCode()).isEqualTo(409);
            assertThat(branches(refused)).isEmpty();
            assertThat(refused.body())
                    .contains("held-elsewhere")
                    .contains("i-7")
                    .contains("concordat.participant.url");
            order("abort");
        }

        /** First, because the other instance caches the URL of a holder that it has reached. */
        @Test
        @Order(1)
        void unreachableHolderIsReported() throws Exception {
            coordinator.respondWith(request -> participants(request, instance, ClosedPort.URL + "/concordat"));
            call("/write/a", "1");

            HttpResponse<String> refused = at(other, "/write/b", "2");

            assertThat(refused.statusCode()).isEqualTo(409);
            assertThat(refused.body())
                    .contains("held-elsewhere")
                    .contains("i-7")
                    .contains("reached");
            order("abort");
        }

        @Test
        void callIsForwardedAtMostOnce() throws Exception {
            call("/write/a", "1");

            HttpResponse<String> refused =
                    other.client().call("/write/b", header("2", Duration.ofSeconds(20)) + ";passed-on=\"i-5\"");

            assertThat(refused.statusCode()).isEqualTo(409);
            assertThat(refused.body()).contains("i-5 has already forwarded this call");
            order("abort");
        }

        @Test
        void callIsForwardedToTheListedHolder() throws Exception {
            coordinator.respondWith(request -> participants(request, instance, bank.url("/concordat")));
            withHolders(bank, "/write/a", "1", "");

            HttpResponse<String> read = withHolders(other, "/read", "2", "bank/" + instance);

            assertThat(read.body()).isEqualTo("1");
            assertThat(branches(read)).isEqualTo(held);
            order("abort");
        }

        /** Code below the caller's starter has sent the header of one request with another, and dropped the first response. */
        @Test
        void requestThatReusesAHeaderIsForwardedToTheHolderAndRefused() throws Exception {
            coordinator.respondWith(request -> participants(request, instance, bank.url("/concordat")));
            withHolders(bank, "/write/dropped", "1", "");

            withHolders(other, "/read", "1", "", ";method=\"PUT\"");

            assertThat(order("prepare")).contains("\"result\":\"refused\"");
            assertThat(sessions()).isEmpty();
        }

        /** A proxy has repeated the first call, and returned the response of the instance that votes. */
        @Test
        void repeatedFirstCallCommitsOnlyTheReturnedExecution() throws Exception {
            withHolders(other, "/write/discarded", "1", "");
            withHolders(bank, "/write/returned", "1", "");

            assertThat(order("prepare")).contains("\"result\":\"prepared\"");
            assertThat(orderAt(other, "commit", "1")).contains("\"result\":\"done\"");

            assertThat(bank.notes()).containsExactly("returned");
            assertThat(bank.prepared()).isEmpty();
            assertThat(sessions()).isEmpty();
        }

        @Test
        void laterCallAtTheInstanceOfADiscardedExecutionAborts() throws Exception {
            withHolders(other, "/write/discarded", "1", "");
            withHolders(bank, "/write/returned", "1", "");

            HttpResponse<String> later = withHolders(other, "/read", "2", "bank/" + instance);

            assertThat(later.headers().firstValue("Concordat-Abort").orElseThrow())
                    .contains("held-twice", "a proxy or load balancer repeated")
                    .doesNotContain("concurrent");
            order("abort");
            orderAt(other, "abort", "1");
            assertThat(sessions()).isEmpty();
        }

        private HttpResponse<String> withHolders(RunningNotes target, String path, String branch, String holders) {
            return withHolders(target, path, branch, holders, "");
        }

        private HttpResponse<String> withHolders(
                RunningNotes target, String path, String branch, String holders, String more) {
            return target.client().call(path, header(branch, TIME) + ";held-by=\"" + holders + "\";serial" + more);
        }

        private HttpResponse<String> at(RunningNotes instance, String path, String branch) {
            return instance.client().call(path, header(branch, TIME));
        }

        private StubCoordinator.Response participants(StubCoordinator.Request request, String name, String url) {
            return request.path().equals("/v1/participants")
                    ? new StubCoordinator.Response(
                            200,
                            "{\"participants\":[{\"participant\":\"bank\",\"instances\":[{\"instance\":\"" + name
                                    + "\",\"url\":\"" + url + "\",\"up\":true}]}]}")
                    : StubCoordinator.committing(request);
        }
    }

    @Test
    void callWithoutAPrepareModePreparesOnReturn() throws Exception {
        HttpResponse<String> early = bank.client().call("/write/a", earlyPrepareHeader("1", TIME));

        assertThat(branches(early)).isEqualTo("\"1\";participant=\"bank\";vote=prepared");
    }

    private List<String> sessions() {
        return bank.query("select application_name from pg_stat_activity where datname = current_database()"
                + " and application_name like 'held %' and state like 'idle in transaction%'");
    }

    private HttpResponse<String> call(String path, String branch) {
        return call(path, branch, TIME);
    }

    private HttpResponse<String> call(String path, String branch, Duration left) {
        return bank.client().call(path, header(branch, left));
    }

    private String header(String branch, Duration left) {
        return earlyPrepareHeader(branch, left) + ";prepare=on-request";
    }

    private String earlyPrepareHeader(String branch, Duration left) {
        return "\"%s\";timeout=%d;branch=\"%s\";rules=single-transaction"
                .formatted(transaction, left.toMillis(), branch);
    }

    /** Returns the branch list without the markers, whose outcomes the listeners of the calls wait for. */
    private static String branches(HttpResponse<String> response) {
        return Markers.removeFrom(
                response.headers().firstValue("Concordat-Branches").orElse("absent"));
    }

    /** Makes the coordinator report these transactions as committed. */
    private void reportCommitted(String... committed) {
        coordinator.respondWith(request -> StubCoordinator.answering(
                request, inquiry -> Stream.of(committed).anyMatch(inquiry::contains) ? "commit" : "pending"));
    }

    private String order(String order) {
        return order(order, "1");
    }

    private String order(String order, String branch) {
        return orderAt(bank, order, branch);
    }

    private String orderAt(RunningNotes target, String order, String branch) {
        return target.client().order(order, transaction, branch);
    }
}
