package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan.WaitingBranch;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an instance's held transactions, from the first call to the outcome. */
@Timeout(60)
class HeldTransactionsTest {

    private static final TransactionId OTHER = TransactionId.of(1, new byte[10]);
    private static final Duration LONG = Duration.ofSeconds(20);

    private final ConversationFixture fixture = new ConversationFixture(1);
    private final HeldTransactions held = fixture.held;

    HeldTransactionsTest() throws SQLException {}

    @AfterEach
    void close() {
        held.close();
    }

    private BranchKey keep(BranchScope scope) throws SQLException {
        HeldWork work = fixture.begin(scope);
        work.commit();
        scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        return work.key();
    }

    @ParameterizedTest
    @CsvSource({"t1.1, 1.1", "t10.1, t9.1", "r1.1, t5.2.1", "r1.t2.1, r1.1", "r2.1, r1.t7.1"})
    void callOfAnEarlierSagaTurnCannotJoinABranchThatALaterTurnBegan(String later, String earlier) throws SQLException {
        BranchKey key = keep(sagaCall(later));

        assertThatThrownBy(() -> fixture.begin(sagaCall(earlier))).hasMessageContaining("earlier turn");

        assertThat(keep(sagaCall(later + "0"))).isEqualTo(key);
        assertThat(keep(sagaCall("r3.1"))).isEqualTo(key);
        assertThat(held.vote(key).orElseThrow().vote()).isEqualTo(Vote.PREPARED);
    }

    private static BranchScope sagaCall(String branch) {
        BranchScope scope = ConversationFixture.call(branch);
        scope.extend(mock(SagaContext.class));
        return scope;
    }

    @Test
    void firstCallNamesAndHoldsTheSessionAndLaterOnesUseSavepoints() throws SQLException {
        keep(ConversationFixture.call("1"));
        keep(ConversationFixture.call("2"));

        assertThat(fixture.sent).containsExactly("give away", "mark i-1", "give back", "savepoint concordat_1");
        assertThat(held.holds(ConversationFixture.ID)).isTrue();
        assertThat(held.holds(OTHER)).isFalse();
    }

    @Test
    void votesOnceAndRepeatsTheSameVote() throws SQLException {
        BranchKey key = keep(ConversationFixture.call("1"));
        fixture.sent.clear();

        VoteOutcome vote = held.vote(key).orElseThrow();
        assertThat(vote.vote()).isEqualTo(Vote.PREPARED);
        assertThat(held.vote(key)).contains(vote);

        assertThat(fixture.sent).containsExactly("vote", "auto-commit", "close");
        assertThat(held.holds(ConversationFixture.ID)).isFalse();
        assertThat(held.contains(key)).isTrue();
        assertThat(held.vote(new BranchKey(ConversationFixture.ID, new BranchId("7"))))
                .isEmpty();
    }

    @Test
    void rejectsWorkAfterTheVote() throws SQLException {
        held.vote(keep(ConversationFixture.call("1")));

        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("it has voted already");
    }

    @Test
    void voteDuringAnActiveCallIsARefusal() throws SQLException {
        HeldWork work = fixture.begin(ConversationFixture.call("1"));

        VoteOutcome response = held.vote(work.key()).orElseThrow();

        assertThat(response.vote()).isEqualTo(Vote.REFUSED);
        assertThat(response.detail()).contains("still running");
        assertThat(fixture.sent).endsWith("rollback", "auto-commit", "close");
    }

    @Test
    void theCallbacksOfEachWorkWaitForTheOutcome() throws SQLException {
        BranchKey key = keep(ConversationFixture.call("1"));
        keep(ConversationFixture.call("2"));
        held.vote(key);
        assertThat(fixture.fired).isEmpty();

        held.fireCallbacks(key, true);

        assertThat(fixture.fired).containsExactly("1 true", "2 true");
    }

    @Test
    void withNothingWrittenTheCallbacksDoNotWait() throws SQLException {
        fixture.vote = Vote.READ_ONLY;
        held.vote(keep(ConversationFixture.call("1")));

        assertThat(fixture.fired).containsExactly("1 true");
    }

    @Test
    void refusalAlsoCompletesTheCallbacks() throws SQLException {
        fixture.vote = Vote.REFUSED;
        BranchKey key = keep(ConversationFixture.call("1"));

        assertThat(held.vote(key).orElseThrow().detail()).contains("could not be prepared");

        assertThat(fixture.fired).containsExactly("1 false");
        assertThat(held.contains(key)).isFalse();
    }

    @Test
    void callWhoseAbortHasArrivedBeginsNothingAndDoesNotWait() throws SQLException {
        keep(ConversationFixture.initiator(OTHER, LONG));
        fixture.sent.clear();
        BranchScope late = ConversationFixture.call("1");

        held.onAbortOrder(new BranchKey(ConversationFixture.ID, new BranchId("1")));

        assertThat(held.awaitPlace(late, false)).isSameAs(HeldAdmission.Place.NONE);
        assertThatThrownBy(() -> fixture.begin(late)).hasMessageContaining("it is aborted");
        assertThat(fixture.sent).isEmpty();
    }

    @Test
    void abortOfACallEndsOnlyTheBranchesThatExtendItsId() throws SQLException {
        held.onAbortOrder(new BranchKey(ConversationFixture.ID, new BranchId("2")));
        keep(ConversationFixture.call("12.3"));
        held.onAbortOrder(new BranchKey(ConversationFixture.ID, new BranchId("1")));
        assertThat(held.holds(ConversationFixture.ID)).isTrue();

        held.onAbortOrder(new BranchKey(ConversationFixture.ID, new BranchId("12")));

        assertThat(held.holds(ConversationFixture.ID)).isFalse();
    }

    @Test
    void decisionBeforeTheVoteRollsBack() throws SQLException {
        BranchKey key = keep(ConversationFixture.call("1"));
        held.abortIfHeld(new BranchKey(ConversationFixture.ID, new BranchId("7")), "not this one");
        assertThat(held.holds(ConversationFixture.ID)).isTrue();

        held.abortIfHeld(key, "it is aborted");

        assertThat(fixture.sent).endsWith("rollback", "auto-commit", "close");
        assertThat(fixture.fired).containsExactly("1 false");
        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2"))).hasMessageContaining("it is aborted");
    }

    @Test
    void transactionThatIsAbortedWhileItWaitsForAPlaceOpensNoBranch() throws SQLException {
        keep(ConversationFixture.call("1"));
        BranchScope waiting = ConversationFixture.initiator(OTHER, Duration.ofMinutes(2));
        CompletableFuture<HeldAdmission.Place> place =
                CompletableFuture.supplyAsync(() -> held.awaitPlace(waiting, false));
        await().atMost(LONG).until(() -> held.admission().waitingScopes().contains(waiting));

        held.abortAll(OTHER, "its initiator is silent");
        held.abortAll(ConversationFixture.ID, "its initiator is silent");

        assertThat(place).succeedsWithin(LONG);
        assertThat(fixture.sent).contains("rollback");
        assertThatThrownBy(() -> fixture.begin(waiting)).hasMessageContaining("its initiator is silent");
    }

    @Test
    void limitsTheNumberOfHeldTransactions() throws SQLException {
        BranchKey key = keep(ConversationFixture.call("1"));
        assertThatThrownBy(() -> fixture.begin(ConversationFixture.initiator(OTHER, LONG)))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("concordat.participant.max-held");

        held.vote(key);

        assertThat(fixture.begin(ConversationFixture.initiator(OTHER, LONG))).isNotNull();
    }

    @Test
    void timedOutTransactionIsRolledBack() throws SQLException {
        BranchScope scope = ConversationFixture.initiator(ConversationFixture.ID, Duration.ofMillis(300));
        fixture.begin(scope).commit();

        await().atMost(LONG).until(() -> !held.holds(ConversationFixture.ID));

        assertThat(fixture.sent).contains("rollback");
        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2"))).hasMessageContaining("it timed out");
    }

    @Test
    void branchAwaitingItsVoteIsListedForInquiries() throws SQLException {
        BranchKey key = keep(ConversationFixture.call("1"));

        assertThat(held.awaitingVote()).singleElement().satisfies(branch -> {
            assertThat(branch.branch()).isEqualTo(key);
            assertThat(branch.age()).isBetween(Duration.ZERO, Duration.ofMinutes(1));
            assertThat(branch.timeout()).isEqualTo(WaitingBranch.NOT_PREPARED);
        });
    }

    @Test
    void drainRejectsNewWorkAndRollsBackOpenTransactions() throws SQLException {
        keep(ConversationFixture.call("1"));

        held.drain(Duration.ofMillis(10));

        assertThat(fixture.sent).contains("rollback");
        assertThat(held.holds(ConversationFixture.ID)).isFalse();
        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call(OTHER, "1", LONG)))
                .hasMessageContaining("is shutting down");
        held.resume();
        assertThat(fixture.begin(ConversationFixture.call(OTHER, "1", LONG))).isNotNull();
    }

    @Test
    void closeRollsBackHeldTransactions() throws SQLException {
        keep(ConversationFixture.call("1"));

        held.close();

        assertThat(fixture.sent).contains("rollback");
    }

    @Test
    void longInstanceNameIsMarkedByItsSuffix() {
        assertThat(HeldTransactions.sessionMark("a-service-in-some-namespace/with-a-pod-5f7d9"))
                .isEqualTo("some-namespace?with-a-pod-5f7d9");
        assertThat(HeldTransactions.isSessionMarkOf("i-1", "i-1")).isTrue();
        assertThat(HeldTransactions.isSessionMarkOf("i-1", "i-2")).isFalse();
    }

    @Test
    void rejectsACallWithDifferentSessionSettings() throws SQLException {
        keep(ConversationFixture.call("1"));
        fixture.session = SessionState.INITIAL.asModified();

        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("3"))).hasMessageContaining("SET by SQL");
    }

    private CompletableFuture<Void> drain() {
        return CompletableFuture.runAsync(() -> held.drain(LONG));
    }

    @Test
    void drainWaitsOnlyWhileTransactionsAreOpen() throws Exception {
        BranchKey key = keep(ConversationFixture.call("1"));
        CompletableFuture<Void> stopping = drain();
        await().during(Duration.ofMillis(200)).until(() -> !stopping.isDone());

        held.vote(key);

        stopping.get(LONG.toSeconds() / 2, TimeUnit.SECONDS);
        assertThat(fixture.sent).contains("vote").doesNotContain("rollback");
    }

    @Test
    void interruptDuringDrainEndsOpenTransactions() throws SQLException {
        keep(ConversationFixture.call("1"));
        Thread.currentThread().interrupt();

        held.drain(LONG);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(fixture.sent).endsWith("abort", "close");
    }
}
