package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.Vote;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tests a global transaction from its begin to the outcome that the initiator reports, against a scripted coordinator.
 */
class InitiatorTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final Duration SHORT = Duration.ofMillis(400);
    private static final GlobalTransactionOptions OPTIONS = GlobalTransactionOptions.DEFAULTS;

    private final StubCoordinator coordinator = new StubCoordinator();
    private final List<Initiator> created = new ArrayList<>();
    private final Initiator initiator = initiator(BUDGET);

    private Initiator initiator(Duration budget) {
        return initiator(budget, Duration.ZERO);
    }

    private Initiator initiator(Duration budget, Duration awaitCompletion) {
        Initiator fresh = Initiators.of(
                TestClients.of(
                        TestClients.settings(List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET)),
                new InitiatorSettings(
                        new ParticipantName("travel"), Duration.ofMinutes(1), budget, budget, awaitCompletion));
        created.add(fresh);
        return fresh;
    }

    @AfterEach
    void stop() {
        TransactionSynchronizationManager.setActualTransactionActive(false);
        // Otherwise aborts would be resent to a port that another test may get.
        coordinator.reset();
        created.forEach(Initiator::close);
        coordinator.close();
    }

    private static BranchScope prepared(BranchScope scope) {
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);
        return scope;
    }

    private List<String> requests() {
        return coordinator.decisions().stream()
                .map(request -> request.path().substring(request.path().lastIndexOf('/') + 1))
                .toList();
    }

    @Test
    void beginSendsNothingAndTakesTheTimeoutFromOptionsOrSettings() {
        assertThat(Initiators.begin(initiator, OPTIONS).timeLeft())
                .isBetween(Duration.ofSeconds(50), Duration.ofMinutes(1));
        assertThat(Initiators.begin(initiator, OPTIONS.withTimeout(Duration.ofSeconds(9)))
                        .timeLeft())
                .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(9));
        assertThat(Initiators.begin(initiator, OPTIONS).transaction())
                .isNotEqualTo(Initiators.begin(initiator, OPTIONS).transaction());
        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void onlyASagaPreparesEarlyUnlessTheOptionsSelectAMode() {
        assertThat(rulesOf(OPTIONS)).isEqualTo(new TransactionRules(true, PrepareMode.ON_REQUEST));
        assertThat(rulesOf(OPTIONS.withPrepare(Prepare.ON_RETURN)))
                .isEqualTo(new TransactionRules(true, PrepareMode.ON_RETURN));
        assertThat(rulesOf(OPTIONS.withSaga())).isEqualTo(new TransactionRules(false, PrepareMode.ON_RETURN));
        assertThat(rulesOf(OPTIONS.withSaga().withPrepare(Prepare.ON_REQUEST)))
                .isEqualTo(new TransactionRules(false, PrepareMode.ON_REQUEST));
    }

    private TransactionRules rulesOf(GlobalTransactionOptions options) {
        return Initiators.begin(initiator, options).rules();
    }

    @Test
    void doesNotBeginInsideALocalTransaction() {
        TransactionSynchronizationManager.setActualTransactionActive(true);

        assertThatThrownBy(() -> Initiators.begin(initiator, OPTIONS))
                .isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void emptyTransactionSendsNoRequest() {
        initiator.complete(Initiators.begin(initiator, OPTIONS), null);

        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void preparedBranchesAreCommittedByOneRequest() {
        initiator.complete(prepared(Initiators.begin(initiator, OPTIONS)), null);

        assertThat(requests()).containsExactly("commit");
    }

    @Test
    void completedCommitNeedsNoSecondRequest() {
        Initiator longTimeout = initiator(BUDGET, SHORT);

        longTimeout.complete(prepared(Initiators.begin(longTimeout, OPTIONS)), null);

        assertThat(requests()).containsExactly("commit");
    }

    /**
     * The first request waits for the decision as usual. A second request then waits for completion, and its result
     * changes nothing.
     */
    @Test
    void awaitsCompletionAfterTheDecisionWhenConfigured() {
        Initiator longTimeout = initiator(BUDGET, SHORT);
        coordinator.respondWith(request -> request.body().contains("\"completion\"")
                ? StubCoordinator.refusing(request)
                : new Response(200, "{\"status\":\"committing\",\"decision\":\"commit\"}"));

        longTimeout.complete(prepared(Initiators.begin(longTimeout, OPTIONS)), null);

        assertThat(coordinator.decisions().get(0).body()).contains("\"await\":\"decision\"");
        assertThat(coordinator.decisions().get(1).body())
                .contains("\"await\":\"completion\"")
                .contains("\"vote\":\"prepared\"");
    }

    @Test
    void reportsTheCoordinatorsAbort() {
        coordinator.respondWith(request ->
                new Response(200, "{\"status\":\"aborting\",\"decision\":\"abort\",\"reason\":\"vote-refused\"}"));

        assertThatThrownBy(() -> initiator.complete(prepared(Initiators.begin(initiator, OPTIONS)), null))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("vote-refused");
        assertThat(requests()).containsExactly("commit");
    }

    @Test
    void inconclusiveResponseLeavesTheOutcomeUnknown() {
        coordinator.respondWith(request -> new Response(200, "{}"));

        assertThatThrownBy(() -> initiator.complete(prepared(Initiators.begin(initiator, OPTIONS)), null))
                .isInstanceOf(UnknownOutcomeException.class);
        assertThat(requests()).containsExactly("commit");
    }

    @ParameterizedTest
    @CsvSource({
        "413, too-large, too-large",
        "401, unauthenticated, coordinator-rejected",
        "403, forbidden, coordinator-rejected",
        "400, invalid-request, coordinator-rejected"
    })
    void permanentRejectionIsNotReportedAsTransient(int status, String problem, String reason) {
        coordinator.respondWith(request -> request.path().endsWith("/commit")
                ? new StubCoordinator.Response(status, "{\"type\":\"urn:concordat:problem:" + problem + "\"}")
                : StubCoordinator.committing(request));

        assertThatThrownBy(() -> initiator.complete(prepared(Initiators.begin(initiator, OPTIONS)), null))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason()).isEqualTo(reason));
    }

    @Test
    void aCommitThatWasRefusedEverywhereIsAborted() {
        coordinator.respondWith(StubCoordinator::refusing);

        assertThatThrownBy(() -> initiator(SHORT).complete(prepared(Initiators.begin(initiator, OPTIONS)), null))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("coordinator-unavailable");
        assertThat(requests()).contains("commit").endsWith("abort");
    }

    /**
     * A decision may take 20 seconds, but the only coordinator is overloaded until after the transaction's deadline.
     */
    @Test
    void failsImmediatelyIfRetryAfterExceedsTheDeadline() {
        coordinator.respondWith(request -> request.path().endsWith("/commit")
                ? StubCoordinator.overloaded(10)
                : StubCoordinator.committing(request));
        BranchScope scope = prepared(Initiators.begin(initiator, OPTIONS.withTimeout(Duration.ofMillis(1_200))));

        assertThatThrownBy(() -> initiator.complete(scope, null))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("coordinator-unavailable")
                .hasMessageContaining("503");
        assertThat(requests()).containsExactly("commit", "abort");
    }

    @Test
    void timedOutTransactionIsNotCommitted() {
        BranchScope scope = prepared(Initiators.begin(initiator, OPTIONS.withTimeout(Duration.ofNanos(1))));

        assertThatThrownBy(() -> initiator.complete(scope, null))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("deadline-passed");
        assertThat(requests()).containsExactly("abort");
    }

    @Test
    void abortsTheBranchesOfFailedCallsAndCompletes() {
        BranchScope scope = Initiators.begin(initiator, OPTIONS);
        scope.branches()
                .calls()
                .recordErrorResponse(
                        scope.branches().calls().open(),
                        BranchesHeader.parse("\"1\";participant=\"ledger\";vote=prepared"));

        initiator.complete(scope, null);

        assertThat(requests()).containsExactly("abort");
        assertThat(coordinator.decisions().get(0).body())
                .contains("nothing-to-commit")
                .contains("ledger");
    }

    @Test
    void failedWorkIsAbortedAndOnlyItsFailureIsThrown() {
        IllegalStateException failure = new IllegalStateException("f\u00e4iled");

        initiator.abortAfterFailure(prepared(Initiators.begin(initiator, OPTIONS)), failure);

        assertThat(requests()).containsExactly("abort");
        assertThat(coordinator.decisions().get(0).body())
                .contains("\"the method threw java.lang.IllegalStateException\"");
        assertThat(failure.getSuppressed()).isEmpty();
    }

    @Test
    void failureBeforeAnyPrepareSendsNoRequest() {
        initiator.abortAfterFailure(Initiators.begin(initiator, OPTIONS), new IllegalStateException("failed"));

        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void commitDespiteFailedWorkIsAddedToTheFailure() {
        coordinator.respondWith(request -> new Response(200, "{\"status\":\"committed\",\"decision\":\"commit\"}"));
        IllegalStateException failure = new IllegalStateException("failed");

        initiator.abortAfterFailure(prepared(Initiators.begin(initiator, OPTIONS)), failure);

        assertThat(failure.getSuppressed()).singleElement().isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void abortReasonStaysWithinTheProtocolLimits() {
        BranchScope scope = prepared(Initiators.begin(initiator, OPTIONS));
        scope.branches().setRollbackOnly(new AbortCause("why", "", "\u00e4\n" + "x".repeat(1_000)));

        assertThatThrownBy(() -> initiator.complete(scope, null)).isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(coordinator.decisions().get(0).body()).contains("\"why: ??" + "x".repeat(493) + "\"");
    }
}
