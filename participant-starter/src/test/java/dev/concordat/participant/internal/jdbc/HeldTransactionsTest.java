package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import dev.concordat.participant.internal.resource.OrderResult;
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

/** Tests an instance's held transactions, from the first call to the outcome. */
@Timeout(60)
class HeldTransactionsTest {

    private static final TransactionId OTHER = TransactionId.of(1, new byte[10]);
    private static final Duration LONG = Duration.ofSeconds(20);

    private final HeldBench bench = new HeldBench(1);
    private final HeldTransactions held = bench.held;

    HeldTransactionsTest() throws SQLException {}

    @AfterEach
    void close() {
        held.close();
    }

    private BranchKey keep(BranchScope scope) throws SQLException {
        HeldWork work = bench.begin(scope);
        work.commit();
        scope.endStays(HeldEnlistment.End.KEPT);
        return work.key();
    }

    @Test
    void firstCallNamesAndHoldsTheSessionAndLaterOnesUseSavepoints() throws SQLException {
        keep(HeldBench.call("1"));
        keep(HeldBench.call("2"));

        assertThat(bench.sent)
                .containsExactly(
                        "give away",
                        "set local application_name = 'held " + HeldBench.ID + " i-1'",
                        "give back",
                        "savepoint concordat_1");
        assertThat(held.holds(HeldBench.ID)).isTrue();
        assertThat(held.holds(OTHER)).isFalse();
    }

    @Test
    void votesOnceAndRepeatsTheSameVote() throws SQLException {
        BranchKey key = keep(HeldBench.call("1"));
        bench.sent.clear();

        assertThat(held.vote(key)).contains(new OrderResult(Vote.PREPARED, null));
        assertThat(held.vote(key)).contains(new OrderResult(Vote.PREPARED, null));

        assertThat(bench.sent).containsExactly("vote", "auto-commit", "close");
        assertThat(held.holds(HeldBench.ID)).isFalse();
        assertThat(held.knows(key)).isTrue();
        assertThat(held.vote(new BranchKey(HeldBench.ID, new BranchId("7")))).isEmpty();
    }

    @Test
    void rejectsWorkAfterTheVote() throws SQLException {
        held.vote(keep(HeldBench.call("1")));

        assertThatThrownBy(() -> bench.begin(HeldBench.call("2")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("it has voted already");
    }

    @Test
    void voteDuringAnActiveCallIsARefusal() throws SQLException {
        HeldWork work = bench.begin(HeldBench.call("1"));

        OrderResult answer = held.vote(work.key()).orElseThrow();

        assertThat(answer.result()).isEqualTo(Vote.REFUSED);
        assertThat(answer.detail()).contains("still running");
        assertThat(bench.sent).endsWith("rollback", "auto-commit", "close");
    }

    @Test
    void theCallbacksOfEachWorkWaitForTheOutcome() throws SQLException {
        BranchKey key = keep(HeldBench.call("1"));
        keep(HeldBench.call("2"));
        held.vote(key);
        assertThat(bench.fired).isEmpty();

        held.fire(key, true);

        assertThat(bench.fired).containsExactly("1 true", "2 true");
    }

    @Test
    void withNothingWrittenTheCallbacksDoNotWait() throws SQLException {
        bench.vote = Vote.READ_ONLY;
        held.vote(keep(HeldBench.call("1")));

        assertThat(bench.fired).containsExactly("1 true");
    }

    @Test
    void refusalAlsoCompletesTheCallbacks() throws SQLException {
        bench.vote = Vote.REFUSED;
        BranchKey key = keep(HeldBench.call("1"));

        assertThat(held.vote(key).orElseThrow().detail()).contains("could not be prepared");

        assertThat(bench.fired).containsExactly("1 false");
        assertThat(held.knows(key)).isFalse();
    }

    @Test
    void decisionBeforeTheVoteRollsBack() throws SQLException {
        BranchKey key = keep(HeldBench.call("1"));
        held.decided(new BranchKey(HeldBench.ID, new BranchId("7")), "not this one");
        assertThat(held.holds(HeldBench.ID)).isTrue();

        held.decided(key, "it is aborted");

        assertThat(bench.sent).endsWith("rollback", "auto-commit", "close");
        assertThat(bench.fired).containsExactly("1 false");
        assertThatThrownBy(() -> bench.begin(HeldBench.call("2"))).hasMessageContaining("it is aborted");
    }

    @Test
    void limitsTheNumberOfHeldTransactions() throws SQLException {
        BranchKey key = keep(HeldBench.call("1"));
        assertThatThrownBy(() -> bench.begin(HeldBench.initiator(OTHER, LONG)))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("concordat.participant.max-held");

        held.vote(key);

        assertThat(bench.begin(HeldBench.initiator(OTHER, LONG))).isNotNull();
    }

    @Test
    void timedOutTransactionIsRolledBack() throws SQLException {
        BranchScope scope = HeldBench.initiator(HeldBench.ID, Duration.ofMillis(300));
        bench.begin(scope).commit();

        await().atMost(LONG).until(() -> !held.holds(HeldBench.ID));

        assertThat(bench.sent).contains("rollback");
        assertThatThrownBy(() -> bench.begin(HeldBench.call("2"))).hasMessageContaining("it timed out");
    }

    @Test
    void branchAwaitingItsVoteIsListedForInquiries() throws SQLException {
        BranchKey key = keep(HeldBench.call("1"));

        assertThat(held.waiting()).singleElement().satisfies(branch -> {
            assertThat(branch.branch()).isEqualTo(key);
            assertThat(branch.age()).isBetween(Duration.ZERO, Duration.ofMinutes(1));
            assertThat(branch.timeout()).isGreaterThan(Duration.ofDays(1_000));
        });
    }

    @Test
    void drainRejectsNewWorkAndRollsBackOpenTransactions() throws SQLException {
        keep(HeldBench.call("1"));

        held.drain(Duration.ofMillis(10));

        assertThat(bench.sent).contains("rollback");
        assertThat(held.holds(HeldBench.ID)).isFalse();
        assertThatThrownBy(() -> bench.begin(HeldBench.initiator(OTHER, LONG)))
                .hasMessageContaining("is shutting down");
        held.resume();
        assertThat(bench.begin(HeldBench.initiator(OTHER, LONG))).isNotNull();
    }

    @Test
    void closeRollsBackHeldTransactions() throws SQLException {
        keep(HeldBench.call("1"));

        held.close();

        assertThat(bench.sent).contains("rollback");
    }

    @Test
    void longInstanceNameIsMarkedByItsSuffix() {
        assertThat(HeldTransactions.marked("a-service-in-some-namespace/with-a-pod-5f7d9"))
                .isEqualTo("some-namespace?with-a-pod-5f7d9");
        assertThat(HeldTransactions.isMark("i-1", "i-1")).isTrue();
        assertThat(HeldTransactions.isMark("i-1", "i-2")).isFalse();
    }

    @Test
    void rejectsACallWithDifferentSessionSettings() throws SQLException {
        keep(HeldBench.call("1"));
        bench.session = SessionState.UNTOUCHED.withSchema("tenant");

        assertThatThrownBy(() -> bench.begin(HeldBench.call("2")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("schema tenant");
        bench.session = SessionState.UNTOUCHED.touchedToo();
        assertThatThrownBy(() -> bench.begin(HeldBench.call("3"))).hasMessageContaining("SET by SQL");
    }

    private CompletableFuture<Void> drain() {
        return CompletableFuture.runAsync(() -> held.drain(LONG));
    }

    @Test
    void drainWaitsOnlyWhileTransactionsAreOpen() throws Exception {
        BranchKey key = keep(HeldBench.call("1"));
        CompletableFuture<Void> stopping = drain();
        await().during(Duration.ofMillis(200)).until(() -> !stopping.isDone());

        held.vote(key);

        stopping.get(LONG.toSeconds() / 2, TimeUnit.SECONDS);
        assertThat(bench.sent).contains("vote").doesNotContain("rollback");
    }

    @Test
    void interruptDuringDrainEndsOpenTransactions() throws SQLException {
        keep(HeldBench.call("1"));
        Thread.currentThread().interrupt();

        held.drain(LONG);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(bench.sent).endsWith("abort", "close");
    }
}
