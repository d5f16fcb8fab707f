package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Holders;
import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests which transactions may hold a connection, and how the others wait. */
@Timeout(60)
class HeldAdmissionTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Executor THREADS = task -> new Thread(task).start();

    private HeldAdmission admission = new HeldAdmission("i-1", HeldLimits.of(10, null, 200));
    private int transactions;

    @AfterEach
    void endWaits() {
        admission.drain(Duration.ZERO);
    }

    @ParameterizedTest
    @CsvSource({"1,,0,0,0", "2,,1,1,1", "3,,1,2,2", "4,,2,3,3", "10,,5,8,9", "50,,25,40,45", "10,2,2,2,2", "10,99,9,9,9"
    })
    void limitsLeaveConnectionsForOtherRequests(int pool, Integer maxHeld, int first, int second, int total) {
        assertThat(HeldLimits.of(pool, maxHeld, 200)).isEqualTo(new HeldLimits(first, second, total, 200));
    }

    @Test
    void lastPlacesAreForTransactionsThatHoldConnectionsElsewhere() {
        assertThat(fill(0)).hasSize(5);
        assertThat(fill(1)).hasSize(3);
        assertThat(fill(2)).hasSize(1);
        assertThat(fill(3)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 7, 0", "4, 1, 2"})
    void furtherConnectionsLeaveTheLastPlace(int holders, int furtherOfEach, int connectionsOfNext) {
        for (int i = 0; i < holders; i++) {
            BranchScope scope = scope(0);
            assertThat(admission.tryEnter(scope)).isPresent();
            assertThat(admission.tryHoldFurther(scope, furtherOfEach)).isTrue();
        }

        assertThat(fill(connectionsOfNext)).hasSize(1);
    }

    @Test
    void slowMethodLeavesTwoPlacesToTheOthers() {
        List<Place> slow = fill(0);
        CompletableFuture<Place> waiting = enqueue(scope(0));

        Place quick = admission.tryEnter(scopeOf("quick")).orElseThrow();
        assertThat(admission.tryEnter(scopeOf("quick"))).isPresent();
        CompletableFuture<Place> third = enqueue(scopeOf("other"));
        quick.close();

        assertThat(third).succeedsWithin(LONG);
        assertThat(fill(1)).hasSize(1);
        assertThat(fill(2)).hasSize(1);
        slow.get(0).close();
        assertThat(waiting).isNotDone();
    }

    @Test
    void configuredMaximumHasNoSparePlaces() {
        admission = new HeldAdmission("i-1", HeldLimits.of(10, 5, 200));
        fill(0);

        assertThat(admission.tryEnter(scopeOf("quick"))).isEmpty();
    }

    @Test
    void methodsShareAFullQueueEvenly() {
        admission = new HeldAdmission("i-1", HeldLimits.fixed(1, 8));
        fill(0);
        List<CompletableFuture<Place>> slow =
                Stream.generate(() -> enqueue(scope(0))).limit(4).toList();

        for (int youngest : List.of(3, 2)) {
            CompletableFuture<Place> quick =
                    CompletableFuture.supplyAsync(() -> admission.enter(scopeOf("quick"), false), THREADS);
            assertThat(slow.get(youngest))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withMessageContaining("4 more are waiting");
            assertThat(quick).isNotDone();
        }

        assertOverloaded(scopeOf("quick"), "4 more are waiting");
        assertOverloaded(scope(0), "4 more are waiting");
        assertThat(admission.counters().rejected()).isEqualTo(4);
        assertThat(admission.counters().failed()).isZero();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shortageIsLoggedOnceWithTheOldestHolders(CapturedOutput log) {
        admission = new HeldAdmission("i-1", HeldLimits.fixed(1, 2));
        BranchScope holder = scopeOf("Checkout.pay\nERROR");
        admission.enter(holder, false);
        var unused = enqueue(scope(0));

        assertOverloaded(scope(0), "1 more are waiting");
        assertOverloaded(scope(0), "1 more are waiting");

        assertThat(log.getAll()).containsOnlyOnce(holder.transaction() + " (Checkout.pay?ERROR in orders, ");
    }

    @Test
    void transactionThatHasAPlaceNeverWaitsAndKeepsItUntilItsLastUse() {
        BranchScope scope = scope(0);
        Place first = admission.enter(scope, false);
        fill(0);
        CompletableFuture<Place> waiting = enqueue(scope(0));

        Place later = admission.tryEnter(scope).orElseThrow();
        first.close();
        first.close();

        assertThat(admission.waiting()).isOne();
        assertThat(scope.holders().current().connections()).isOne();
        later.close();
        assertThat(waiting).succeedsWithin(LONG);
        assertThat(scope.holders().current().connections()).isZero();
    }

    @Test
    void admitsHoldersFirstAndThenTheOldest() {
        admission = new HeldAdmission("i-1", HeldLimits.fixed(1, 200));
        Place only = fill(0).get(0);
        BranchScope older = scope(0);
        CompletableFuture<Place> young = enqueue(scope(0));
        CompletableFuture<Place> old = enqueue(older);
        CompletableFuture<Place> holder = enqueue(scope(1));

        only.close();
        holder.join().close();

        assertThat(old).succeedsWithin(LONG);
        assertThat(young).isNotDone();
    }

    @Test
    void callersThatHoldConnectionsCannotStarveTheFirstCalls() {
        List<Place> reserve = fill(1);
        CompletableFuture<Place> first = enqueue(scope(0));
        CompletableFuture<Place> holder = enqueue(scope(1));

        reserve.get(0).close();

        assertThat(first).succeedsWithin(LONG);
        reserve.get(1).close();
        assertThat(holder).succeedsWithin(LONG);
    }

    @Test
    void holderWaitsAboutTwoSecondsWithJitterAndOthersForHalfOfTheirTime() {
        assertThat(Stream.generate(() -> HeldAdmission.maxWait(LONG, true))
                        .limit(100)
                        .distinct())
                .hasSizeGreaterThan(1)
                .allMatch(wait -> wait.toMillis() >= 1_750 && wait.toMillis() <= 2_500);
        assertThat(HeldAdmission.maxWait(Duration.ofSeconds(30), false)).hasSeconds(15);
        assertThat(HeldAdmission.maxWait(Duration.ofDays(7), false)).hasSeconds(30);
    }

    @Test
    void expiredWaitAndFullQueueAreTransient() {
        admission = new HeldAdmission("i-1", HeldLimits.fixed(1, 2));
        Place only = fill(0).get(0);

        assertOverloaded(ConversationFixture.initiator(nextId(), Duration.ofMillis(20)), "has waited");
        CompletableFuture<Place> waiting = enqueue(scope(0));
        assertOverloaded(scope(0), "1 more are waiting");

        only.close();
        assertThat(waiting).succeedsWithin(LONG);
    }

    @Test
    void drainServesRunningRequestsAndRejectsNewOnes() {
        BranchScope running = call();
        List<Place> open = fill(0);
        CompletableFuture<Place> waiting = enqueue(call());
        CompletableFuture<Void> drain = CompletableFuture.runAsync(() -> admission.drain(LONG), THREADS);
        await().untilAsserted(() ->
                assertThatThrownBy(() -> admission.tryEnter(call())).hasMessageContaining("shutting down"));

        open.forEach(Place::close);
        admission.enter(running, false).close();

        assertThat(drain).isNotDone();
        waiting.join().close();
        assertThat(drain).succeedsWithin(LONG);
    }

    @Test
    void endOfTheDrainRejectsWaitingCallsButNotAnInitiator() {
        List<Place> open = fill(0);
        CompletableFuture<Place> waiting = enqueue(call());

        admission.drain(Duration.ZERO);

        assertThat(waiting).failsWithin(LONG).withThrowableThat().withMessageContaining("shutting down");
        open.forEach(Place::close);
        BranchScope initiator = scope(0);
        assertThat(admission.tryEnter(initiator)).isPresent();
        assertThat(admission.isOverdue(initiator.transaction())).isFalse();
    }

    @Test
    void drainRejectsTheInitiatorOfASaga() {
        BranchScope saga = TestDefaults.scope(
                nextId(),
                BranchRegistry.ofInitiator(new ParticipantName("bank"), false),
                LONG,
                System::nanoTime,
                TestRules.SAGA_CONVERSATION);

        admission.drain(Duration.ZERO);

        assertThatThrownBy(() -> admission.tryEnter(saga)).hasMessageContaining("shutting down");
    }

    private void assertOverloaded(BranchScope scope, String detail) {
        assertThatThrownBy(() -> admission.enter(scope, false))
                .isInstanceOfSatisfying(
                        BranchRefusedException.class,
                        refused -> assertThat(refused.isOverload()).isTrue())
                .hasMessageContaining(detail);
    }

    private List<Place> fill(int connections) {
        List<Place> places = new ArrayList<>();
        IntStream.range(0, 10)
                .forEach(attempt -> admission.tryEnter(scope(connections)).ifPresent(places::add));
        return places;
    }

    private CompletableFuture<Place> enqueue(BranchScope scope) {
        int before = admission.waiting();
        CompletableFuture<Place> place = CompletableFuture.supplyAsync(() -> admission.enter(scope, false), THREADS);
        await().pollInterval(Duration.ofMillis(2)).until(() -> admission.waiting() > before);
        return place;
    }

    private BranchScope scope(int connections) {
        BranchScope scope = ConversationFixture.initiator(nextId(), LONG);
        scope.holders().inherit(new Holders(connections, List.of()));
        return scope;
    }

    private BranchScope call() {
        return ConversationFixture.call(nextId(), "1", LONG);
    }

    private BranchScope scopeOf(String method) {
        BranchScope scope = scope(0);
        scope.setBegunBy(new TransactionOrigin("orders", method));
        return scope;
    }

    private TransactionId nextId() {
        return TransactionId.of(++transactions, new byte[TransactionId.RANDOM_BYTES]);
    }
}
