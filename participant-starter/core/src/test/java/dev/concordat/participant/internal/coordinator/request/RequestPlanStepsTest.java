package dev.concordat.participant.internal.coordinator.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.RequestPlan.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exact sequence of steps. {@link RequestPlanTest} checks that whole requests end correctly. */
class RequestPlanStepsTest {

    private static final Duration BUDGET = Duration.ofSeconds(15);
    private static final Duration ATTEMPT = Duration.ofSeconds(5);
    private static final Duration HEDGE = Duration.ofMillis(500);
    private static final long BEGIN = Long.MAX_VALUE - 99;
    private static final long END = BEGIN + BUDGET.toNanos();
    private static final RequestResult DONE = new RequestResult.Responded(200, "{}");
    private static final RequestResult INVALID = new RequestResult.Responded(400, "{}");
    private static final RequestResult REFUSED = new RequestResult.NotDelivered("503");
    private static final RequestResult LOST = new RequestResult.Lost("reset");

    private final HedgeBudget hedges = new HedgeBudget();
    private final List<String> preferred = new ArrayList<>();

    private RequestPlan plan(int nodes, int first) {
        return plan(nodes, first, END);
    }

    private RequestPlan plan(int nodes, int first, long deadline) {
        return new RequestPlan(
                new RequestTimeouts(nodes, ATTEMPT, HEDGE),
                hedges,
                new SplittableRandom(1),
                (from, to) -> preferred.add(from + ">" + to),
                first,
                END,
                deadline);
    }

    private static Step send(int node, Duration timeout) {
        return new Step.Send(node, timeout);
    }

    private static Step await(Duration time) {
        return new Step.Await(time.toNanos());
    }

    private static long before(Duration left) {
        return END - left.toNanos();
    }

    @Test
    void callsTheFirstNodeAndHedgesWhenItIsSilent() {
        RequestPlan plan = plan(3, 2);

        assertThat(plan.begin(BEGIN)).isEqualTo(send(2, ATTEMPT));
        assertThat(plan.onSent(BEGIN)).isEqualTo(await(HEDGE));
        assertThat(plan.onTimeout(BEGIN)).isEqualTo(send(0, ATTEMPT));
        assertThat(plan.onSent(BEGIN)).isEqualTo(await(ATTEMPT.plusSeconds(1)));
        assertThat(plan.onTimeout(BEGIN)).isEqualTo(new Step.Done(new RequestResult.Lost("no response in time")));
    }

    @Test
    void responseEndsTheRequestAndMakesItsNodePreferred() {
        RequestPlan plan = plan(3, 2);
        plan.begin(BEGIN);
        plan.onTimeout(BEGIN);

        assertThat(plan.onResult(0, DONE, BEGIN)).isEqualTo(new Step.Done(DONE));
        assertThat(preferred).containsExactly("2>0");
    }

    @Test
    void singleNodeIsNotHedged() {
        RequestPlan plan = plan(1, 0);
        plan.begin(BEGIN);

        assertThat(plan.onTimeout(BEGIN)).isEqualTo(await(ATTEMPT.plusSeconds(1)));
    }

    @Test
    void waitsWithoutHedgingWhenTheBudgetIsEmpty() {
        while (hedges.tryAcquire()) {
            assertThat(hedges).isNotNull();
        }
        RequestPlan plan = plan(3, 0);
        plan.begin(BEGIN);

        assertThat(plan.onTimeout(BEGIN)).isEqualTo(await(ATTEMPT.plusSeconds(1)));
    }

    @Test
    void onlyFirstAttemptResponsesEarnHedgeBudget() {
        while (hedges.tryAcquire()) {
            assertThat(hedges).isNotNull();
        }
        for (int i = 0; i < 10; i++) {
            RequestPlan two = plan(2, 0);
            two.begin(BEGIN);
            two.onResult(0, REFUSED, BEGIN);
            two.onResult(1, DONE, BEGIN);
        }
        assertThat(hedges.tryAcquire()).isFalse();
        for (int i = 0; i < 10; i++) {
            RequestPlan one = plan(2, 0);
            one.begin(BEGIN);
            one.onResult(0, DONE, BEGIN);
        }

        assertThat(hedges.tryAcquire()).isTrue();
    }

    @Test
    void refusingNodeIsFollowedByTheNextAndIsNotPreferred() {
        RequestPlan plan = plan(3, 2);
        plan.begin(BEGIN);

        assertThat(plan.onResult(2, REFUSED, BEGIN)).isEqualTo(send(0, ATTEMPT));
        assertThat(preferred).containsExactly("2>0");
        assertThat(plan.onSent(BEGIN))
                .as("the next has its own time to be silent")
                .isEqualTo(await(HEDGE));
    }

    @Test
    void backOffGrowsWithJitterAfterEachRound() {
        RequestPlan plan = plan(1, 0);
        plan.begin(BEGIN);
        for (long most : new long[] {20, 40, 80, 160, 320, 640, 1_000, 1_000}) {
            Step step = plan.onResult(0, REFUSED, BEGIN);
            assertThat(step)
                    .isInstanceOfSatisfying(
                            Step.Backoff.class,
                            backoff -> assertThat(backoff.millis()).isBetween(most / 2, most));
            assertThat(plan.onBackoffElapsed(BEGIN)).isEqualTo(send(0, ATTEMPT));
        }
    }

    @Test
    void roundEndsWhenEachNodeWasTriedOnce() {
        RequestPlan plan = plan(3, 0);
        plan.begin(BEGIN);
        plan.onResult(0, REFUSED, BEGIN);
        plan.onResult(1, REFUSED, BEGIN);

        assertThat(plan.onResult(2, REFUSED, BEGIN))
                .isInstanceOfSatisfying(
                        Step.Backoff.class,
                        backoff -> assertThat(backoff.millis()).isBetween(10L, 20L));
    }

    @Test
    void clientsRejectedTogetherDoNotRetryTogether() {
        assertThat(backoffs(busy(1))).anyMatch(backoff -> backoff < 1_100).anyMatch(backoff -> backoff > 1_900);
    }

    @Test
    void jitterCoversTheWholeBackOffRange() {
        assertThat(backoffs(REFUSED))
                .contains(10L, 20L)
                .allSatisfy(backoff -> assertThat(backoff).isBetween(10L, 20L));
    }

    private List<Long> backoffs(RequestResult refusal) {
        List<Long> backoffs = new ArrayList<>();
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 400; i++) {
            RequestPlan plan = new RequestPlan(
                    new RequestTimeouts(1, ATTEMPT, HEDGE),
                    hedges,
                    random,
                    (from, to) -> preferred.add(""),
                    0,
                    END,
                    END);
            plan.begin(BEGIN);
            backoffs.add(((Step.Backoff) plan.onResult(0, refusal, BEGIN)).millis());
        }
        return backoffs;
    }

    @Test
    void waitsWhileAnotherAttemptIsInFlight() {
        RequestPlan plan = plan(3, 0);
        plan.begin(BEGIN);
        plan.onTimeout(BEGIN);

        assertThat(plan.onResult(0, REFUSED, BEGIN)).isEqualTo(await(ATTEMPT.plusSeconds(1)));
        assertThat(plan.onResult(1, REFUSED, BEGIN)).isEqualTo(send(2, ATTEMPT));
    }

    @Test
    void aRefusalOfOneNodeIsFinalOnlyIfNoOtherMayDecide() {
        RequestPlan alone = plan(3, 0);
        alone.begin(BEGIN);
        assertThat(alone.onResult(0, INVALID, BEGIN)).isEqualTo(new Step.Done(INVALID));

        RequestPlan hedged = plan(3, 0);
        hedged.begin(BEGIN);
        hedged.onTimeout(BEGIN);
        assertThat(hedged.onResult(1, INVALID, BEGIN)).isInstanceOf(Step.Await.class);
        assertThat(hedged.onResult(0, INVALID, BEGIN))
                .as("the last one running")
                .isEqualTo(new Step.Done(INVALID));

        RequestPlan after = plan(3, 0);
        after.begin(BEGIN);
        after.onResult(0, LOST, BEGIN);
        assertThat(after.onResult(1, INVALID, BEGIN)).isEqualTo(send(2, ATTEMPT));
    }

    @Test
    void lastAttemptIsLimitedToTheRemainingTime() {
        RequestPlan plan = plan(2, 0);
        assertThat(plan.begin(before(Duration.ofSeconds(2)))).isEqualTo(send(0, Duration.ofSeconds(2)));
        assertThat(plan(2, 0).begin(END)).isEqualTo(send(0, Duration.ofMillis(1)));
        assertThat(plan(2, 0).begin(END + 7)).isEqualTo(send(0, Duration.ofMillis(1)));
    }

    @Test
    void waitsAtMostOneSecondBeyondTheEnd() {
        RequestPlan plan = plan(1, 0);
        plan.begin(BEGIN);
        plan.onTimeout(BEGIN);

        assertThat(plan.onSent(before(Duration.ofSeconds(2)))).isEqualTo(await(Duration.ofSeconds(3)));
        assertThat(plan.onSent(END + Duration.ofSeconds(1).toNanos())).isEqualTo(await(Duration.ZERO));
        assertThat(plan.onSent(END + Duration.ofSeconds(9).toNanos())).isEqualTo(await(Duration.ZERO));
    }

    @Test
    void noAttemptBeginsWithLessThanAQuarterOfASecond() {
        RequestPlan enough = plan(2, 0);
        enough.begin(BEGIN);
        assertThat(enough.onResult(0, REFUSED, before(Duration.ofMillis(250))))
                .isEqualTo(send(1, Duration.ofMillis(250)));

        RequestPlan tooLittle = plan(2, 0);
        tooLittle.begin(BEGIN);
        assertThat(tooLittle.onResult(0, REFUSED, before(Duration.ofMillis(250)) + 1))
                .isEqualTo(new Step.Done(new RequestResult.NotDelivered("503")));

        RequestPlan silent = plan(2, 0);
        silent.begin(BEGIN);
        assertThat(silent.onTimeout(before(Duration.ofMillis(250)) + 1)).isInstanceOf(Step.Await.class);
    }

    @Test
    void skipsTheBackOffWhenNoAttemptCouldFollow() {
        RequestPlan plan = plan(1, 0);
        plan.begin(BEGIN);
        assertThat(plan.onResult(0, REFUSED, before(Duration.ofMillis(259)))).isInstanceOf(Step.Done.class);

        RequestPlan longer = plan(1, 0);
        longer.begin(BEGIN);
        assertThat(longer.onResult(0, REFUSED, before(Duration.ofMillis(270)))).isInstanceOf(Step.Backoff.class);
    }

    private static RequestResult busy(int seconds) {
        return new RequestResult.NotDelivered("503", Duration.ofSeconds(seconds));
    }

    @Test
    void honorsRetryAfterWithJitter() {
        RequestPlan plan = plan(1, 0);
        plan.begin(BEGIN);

        assertThat(plan.onResult(0, busy(1), BEGIN))
                .isInstanceOfSatisfying(
                        Step.Backoff.class,
                        backoff -> assertThat(backoff.millis()).isBetween(1_010L, 2_020L));
        plan.onBackoffElapsed(BEGIN);
        assertThat(plan.onResult(0, REFUSED, BEGIN))
                .as("said once, it counts once")
                .isInstanceOfSatisfying(
                        Step.Backoff.class,
                        backoff -> assertThat(backoff.millis()).isBetween(20L, 40L));
    }

    /** Prepared branches hold locks meanwhile. */
    @ParameterizedTest
    @CsvSource({"9, 7, 8, 1010, 2020", "1, 0, 1, 10, 20"})
    void backOffFollowsTheEarliestRetryAfterCappedAtOneSecond(int first, int second, int third, long least, long most) {
        RequestPlan plan = plan(3, 0);
        plan.begin(BEGIN);
        assertThat(plan.onResult(0, busy(first), BEGIN))
                .as("another may have time")
                .isEqualTo(send(1, ATTEMPT));
        plan.onResult(1, busy(second), BEGIN);

        assertThat(plan.onResult(2, busy(third), BEGIN))
                .isInstanceOfSatisfying(
                        Step.Backoff.class,
                        backoff -> assertThat(backoff.millis()).isBetween(least, most));
    }

    @Test
    void endsImmediatelyIfNoNodeIsAvailableBeforeTheDeadline() {
        RequestPlan plan = plan(1, 0, BEGIN + Duration.ofMillis(1_250).toNanos());
        plan.begin(BEGIN);

        assertThat(plan.onResult(0, busy(1), BEGIN))
                .isInstanceOfSatisfying(
                        Step.Done.class,
                        done -> assertThat(done.result()).isInstanceOf(RequestResult.NotDelivered.class));
    }

    @Test
    void retriesPastTheDeadlineOnlyIfADecisionIsPossible() {
        long deadline = BEGIN + Duration.ofSeconds(2).toNanos();
        RequestPlan refused = plan(2, 0, deadline);
        assertThat(refused.begin(BEGIN)).as("its answer is waited for").isEqualTo(send(0, ATTEMPT));
        assertThat(refused.onResult(0, REFUSED, deadline)).isInstanceOf(Step.Done.class);

        RequestPlan lost = plan(2, 0, deadline);
        lost.begin(BEGIN);
        assertThat(lost.onResult(0, LOST, deadline)).as("it may have decided").isEqualTo(send(1, ATTEMPT));
        assertThat(lost.onResult(1, REFUSED, deadline)).isInstanceOf(Step.Backoff.class);
    }

    @Test
    void oneLostAttemptLeavesTheOutcomeUnknown() {
        RequestPlan plan = plan(2, 0);
        plan.begin(BEGIN);
        plan.onResult(0, LOST, BEGIN);

        assertThat(plan.onResult(1, REFUSED, END)).isEqualTo(new Step.Done(new RequestResult.Lost("503")));
    }
}
