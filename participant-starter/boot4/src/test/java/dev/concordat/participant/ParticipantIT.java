package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.CommitListener;
import dev.concordat.participant.testapp.Markers;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a participant with early prepare as its callers and coordinators see it, over HTTP and with a real database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ParticipantIT {

    private static final TransactionIds IDS =
            new TransactionIds(InstantSource.fixed(Instant.ofEpochMilli(1_790_000_000_000L)));

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes bank;
    private RunningNotes ledger;
    private String transaction = "";

    @BeforeAll
    void start() {
        bank = RunningNotes.start("bank", coordinator);
        ledger = RunningNotes.start("ledger", coordinator);
    }

    /** A service refuses a call id that has written before. */
    @BeforeEach
    void newTransaction() {
        transaction = IDS.next().value();
    }

    @AfterAll
    void stop() {
        // A shutdown waits for the outcomes of listeners.
        coordinator.respondWith(request -> StubCoordinator.answering(request, "abort"));

        bank.close();
        ledger.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        bank.clear();
        ledger.clear();
        coordinator.reset();
    }

    @Test
    void aWritingCallPreparesAndReportsItsVoteBeforeItsBody() throws Exception {
        HttpResponse<String> response = call("/write/a", "1");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).hasSize(20_000);
        assertThat(branches(response)).isEqualTo("\"1\";participant=\"bank\";vote=prepared");
        assertThat(bank.prepared())
                .singleElement()
                .asString()
                .startsWith("concordat:concordat:" + transaction + ":1:bank:");
        assertThat(bank.notes()).isEmpty();
        assertThat(bank.fence()).isEmpty();
    }

    @Test
    void commitOrderMakesTheWorkVisibleAndIsIdempotent() throws Exception {
        call("/write/a", "1");

        assertThat(order("commit", "1")).contains("\"result\":\"done\"");
        assertThat(order("commit", "1")).contains("\"result\":\"done\"");
        assertThat(bank.notes()).containsExactly("a");
        assertThat(bank.fence()).containsExactly("1 work");
        assertThat(bank.prepared()).isEmpty();
    }

    @Test
    void abortOrderRollsBackAndRefusesLateWork() throws Exception {
        call("/write/a", "1");

        assertThat(order("abort", "1")).contains("\"result\":\"done\"");
        assertThat(bank.prepared()).isEmpty();
        assertThat(bank.fence()).containsExactly("1 tombstone");

        HttpResponse<String> late = call("/write/a", "1");

        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(bank.prepared()).isEmpty();
        assertThat(bank.notes()).isEmpty();
        assertThat(order("commit", "1")).contains("\"result\":\"hazard\"");
    }

    @Test
    void anAbortBeforeTheWorkIsRememberedAndTheWorkRefused() throws Exception {
        assertThat(order("abort", "1")).contains("\"result\":\"done\"");

        assertThat(call("/write/a", "1").statusCode()).isEqualTo(409);
        assertThat(bank.prepared()).isEmpty();
    }

    @Test
    void commitOfAnUnpreparedBranchIsAHazard() throws Exception {
        assertThat(order("commit", "1")).contains("\"result\":\"hazard\"");
        assertThat(bank.fence()).isEmpty();
    }

    @Test
    void commitOfAManuallyRolledBackBranchIsAHazard() throws Exception {
        call("/write/a", "1");
        bank.execute("rollback prepared '" + bank.prepared().get(0) + "'");

        assertThat(order("commit", "1")).contains("\"result\":\"hazard\"");
    }

    @Test
    void commitOfAManuallyCommittedBranchIsDone() throws Exception {
        call("/write/a", "1");
        bank.execute("commit prepared '" + bank.prepared().get(0) + "'");

        assertThat(order("commit", "1")).contains("\"result\":\"done\"");
        assertThat(order("abort", "1")).contains("\"result\":\"retry\"").contains("operator");
    }

    @Test
    void preparedBranchVotesPreparedAndUnknownBranchStaysRefused() throws Exception {
        call("/write/a", "1");

        assertThat(order("prepare", "1")).contains("\"result\":\"prepared\"");
        assertThat(order("prepare", "2")).contains("\"result\":\"refused\"");
        assertThat(bank.fence()).containsExactly("2 tombstone");
    }

    @Test
    void manyBranchesAreFinishedInOneOrder() throws Exception {
        for (int i = 1; i <= 20; i++) {
            call("/write/n" + i, Integer.toString(i));
        }
        List<BranchCall> branches = IntStream.rangeClosed(1, 20)
                .mapToObj(i -> new BranchCall(transaction, Integer.toString(i)))
                .toList();

        List<BranchResult> results = bank.client().orders().execute("commit", branches, null);

        assertThat(results).extracting(BranchResult::result).hasSize(20).containsOnly("done");
        assertThat(bank.notes()).hasSize(20);
    }

    @Test
    void aReadingCallVotesReadOnlyAndLeavesNothing() throws Exception {
        HttpResponse<String> response = call("/read", "1");

        assertThat(branches(response)).isEqualTo("\"1\";participant=\"bank\";vote=read-only");
        assertThat(bank.prepared()).isEmpty();
        assertThat(bank.fence()).isEmpty();
    }

    @Test
    void callWithoutTransactionalWorkReturnsAnEmptyList() throws Exception {
        assertThat(branches(call("/idle", "1"))).isEmpty();
    }

    @Test
    void aSecondLocalTransactionGetsABranchOfItsOwn() throws Exception {
        assertThat(branches(call("/twice/a", "7")))
                .isEqualTo("\"7\";participant=\"bank\";vote=prepared, \"7.1\";participant=\"bank\";vote=prepared");
    }

    @Test
    void nestedCallsAreReportedToo() throws Exception {
        assertThat(branches(call("/nested/" + ledger.port() + "/a", "1")))
                .isEqualTo("\"1\";participant=\"bank\";vote=prepared, \"1.1\";participant=\"ledger\";vote=prepared");
        assertThat(ledger.prepared()).hasSize(1);
    }

    @Test
    void errorResponsesLeaveAndReportNoBranches() throws Exception {
        HttpResponse<String> refused = call("/write-then-fail/a", "1");
        HttpResponse<String> crashed = call("/write-then-crash/b", "2");

        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(branches(refused)).isEmpty();
        assertThat(crashed.statusCode()).isEqualTo(500);
        assertThat(branches(crashed)).isEmpty();
        assertThat(bank.prepared()).isEmpty();
        assertThat(bank.fence()).containsExactly("1 tombstone", "2 tombstone");
    }

    @Test
    void workThatTheApplicationRolledBackIsNoBranch() throws Exception {
        HttpResponse<String> response = call("/rolled-back/a", "1");

        assertThat(response.statusCode()).isEqualTo(500);
        assertThat(branches(response)).isEmpty();
        assertThat(bank.prepared()).isEmpty();
    }

    @Test
    void writesOutsideALocalTransactionAreRefused() throws Exception {
        assertThat(call("/auto-commit/a", "1").statusCode()).isEqualTo(409);
        assertThat(bank.notes()).isEmpty();
    }

    @Test
    void callablePropagatesTheContextToItsThread() throws Exception {
        HttpResponse<String> response = call("/callable/a", "1");

        assertThat(response.body()).isEqualTo("done");
        assertThat(branches(response)).isEqualTo("\"1\";participant=\"bank\";vote=prepared");
    }

    @Test
    void callbacksAfterCommitWaitForTheOutcome() throws Exception {
        call("/write/a", "1");
        call("/write/b", "2");
        List<String> received = bank.bean(CommitListener.class).received();
        assertThat(received).isEmpty();

        order("commit", "1");
        order("abort", "2");
        decide(inquiry -> inquiry.endsWith("\"1\"") ? "commit" : "abort");

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(received).containsExactly("a"));
        assertThat(bank.bean(CommitListener.class).requests())
                .containsEntry("a", "127.0.0.1:" + bank.port() + "/write/a");
    }

    @Test
    void slowListenerDoesNotBlockPhaseTwo() throws Exception {
        CountDownLatch slow = new CountDownLatch(1);
        bank.bean(CommitListener.class).waitFor(slow);
        try {
            decide(inquiry -> "commit");
            for (int i = 1; i <= 6; i++) {
                call("/write/slow-" + i, Integer.toString(i));
                assertThat(order("commit", Integer.toString(i))).contains("\"result\":\"done\"");
            }
        } finally {
            slow.countDown();
        }

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() ->
                        assertThat(bank.bean(CommitListener.class).received()).hasSize(6));
    }

    @Test
    void withoutTheHeaderNothingChanges() throws Exception {
        HttpResponse<String> response = bank.client().postJson("/write/plain", "");

        assertThat(response.headers().firstValue("Concordat-Branches")).isEmpty();
        assertThat(bank.notes()).containsExactly("plain");
        assertThat(bank.bean(CommitListener.class).received()).containsExactly("plain");
        assertThat(bank.fence()).isEmpty();
    }

    @Test
    void malformedHeaderIsRejectedBeforeAnyWork() throws Exception {
        HttpResponse<String> response = bank.client().call("/write/a", "nonsense");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.headers().firstValue("Content-Type")).hasValue("application/problem+json");
        assertThat(response.body()).contains("invalid-request");
        assertThat(bank.notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepare", "commit", "abort"})
    void orderPostedToTheServiceFindsAnUnknownPathAndLeavesItsBranchPrepared(String action) {
        call("/write/a", "1");
        List<String> prepared = bank.prepared();
        String order = """
                {"coordinator":"concordat","branches":[{"transaction":"%s","branch":"1"},
                                                       {"transaction":"%<s","branch":"2"}]}""".formatted(transaction);

        HttpResponse<String> response = bank.client().postJson("/concordat/" + action, order);

        HttpResponse<String> unknown = bank.client().postJson("/concordat/unknown", order);
        assertThat(response.statusCode()).isEqualTo(unknown.statusCode()).isEqualTo(404);
        assertThat(response.headers().firstValue("Content-Type"))
                .isEqualTo(unknown.headers().firstValue("Content-Type"));
        assertThat(bank.prepared()).hasSize(1).isEqualTo(prepared);
        assertThat(bank.notes()).isEmpty();
        assertThat(bank.fence()).isEmpty();
    }

    /** Makes the coordinator return these outcomes for the branches of the current transaction. */
    private void decide(UnaryOperator<String> outcomes) {
        String decided = transaction;
        coordinator.respondWith(request -> StubCoordinator.answering(
                request, inquiry -> inquiry.contains(decided) ? outcomes.apply(inquiry) : "pending"));
    }

    private HttpResponse<String> call(String path, String branch) {
        return bank.client()
                .call(path, "\"" + transaction + "\";timeout=60000;rules=single-transaction;branch=\"" + branch + "\"");
    }

    private static String branches(HttpResponse<String> response) {
        return Markers.removeFrom(
                response.headers().firstValue("Concordat-Branches").orElse("no header"));
    }

    private String order(String order, String branch) {
        return bank.client().order(order, transaction, branch);
    }
}
