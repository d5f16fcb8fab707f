package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.dispatch.VotePlan.Step;
import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests the sequence of steps that requests votes from one target. {@link PrepareRoundTest} covers their execution. */
class VotePlanTest {

    private static final CallTarget BANK = new CallTarget(new ParticipantName("bank"), null);
    private static final CallResult REFUSED = new CallResult.NotReached("connection refused");
    private static final CallResult NO_RESPONSE = new CallResult.NoResponse("no answer");
    private static final CallResult UNUSABLE = new CallResult.Unusable("status 500");
    private static final CallResult NOT_CALLED = new CallResult.NotCalled("no connection to spare");
    private static final long BEGIN = Long.MAX_VALUE - 77;
    private static final long END = BEGIN + Duration.ofSeconds(10).toNanos();

    private final FakeCore core = new FakeCore();
    private final CircuitBreakers circuitBreakers =
            new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(core.now));
    private final TransactionId id = core.id();
    private long nanos = BEGIN;

    @BeforeEach
    void oneInstance() {
        core.register("bank", "1", "http://localhost:1");
    }

    private VotePlan of(String... branches) {
        return of(List.of(branches));
    }

    private VotePlan of(List<String> branches) {
        List<BranchId> requested = branches.stream().map(BranchId::new).toList();
        return new VotePlan(
                id, BANK, requested, END, DispatchSettings.DEFAULT, circuitBreakers, new InstanceSelector(BANK, 0));
    }

    private Step next(VotePlan plan) {
        return plan.next(core.applied(), nanos, core.now);
    }

    private Step.Post post(VotePlan plan) {
        Step step = next(plan);
        assertThat(step).isInstanceOf(Step.Post.class);
        return (Step.Post) step;
    }

    private Duration pause(VotePlan plan) {
        Step step = next(plan);
        assertThat(step).isInstanceOf(Step.Sleep.class);
        return Duration.ofNanos(((Step.Sleep) step).nanos());
    }

    private List<VoteEvent.Voted> end(VotePlan plan, Step.Post post, CallResult result) {
        return plan.onCallCompleted(post, result, core.applied(), nanos, core.now);
    }

    private CallResult responded(String... branchesAndWords) {
        List<BranchResult> results = new ArrayList<>();
        for (int i = 0; i < branchesAndWords.length; i += 2) {
            results.add(new BranchResult(id.value(), branchesAndWords[i], branchesAndWords[i + 1], "text"));
        }
        return new CallResult.Responded(results);
    }

    @Nested
    class Voting {

        @Test
        void requestsAllVotesInOneCallWithTheRemainingTimeout() {
            nanos += Duration.ofSeconds(4).toNanos();

            assertThat(next(of("1", "2")))
                    .isEqualTo(new Step.Post(
                            "http://localhost:1",
                            null,
                            List.of(new BranchKey(id, new BranchId("1")), new BranchKey(id, new BranchId("2"))),
                            Duration.ofSeconds(6)));
        }

        @Test
        void limitsTheBranchesPerCall() {
            List<String> many =
                    IntStream.range(0, 300).mapToObj(Integer::toString).toList();

            assertThat(post(of(many)).branches()).hasSize(DispatchSettings.DEFAULT.maxBatch());
        }

        @Test
        void reportsAVoteAndDoesNotRequestItAgain() {
            VotePlan plan = of("1", "2");

            List<VoteEvent.Voted> voted = end(plan, post(plan), responded("1", "prepared"));

            assertThat(voted).containsExactly(new VoteEvent.Voted(new BranchId("1"), Vote.PREPARED, "text"));
            assertThat(pause(plan)).isPositive();
            assertThat(post(plan).branches()).containsExactly(new BranchKey(id, new BranchId("2")));
        }

        @Test
        void planEndsWhenAllBranchesHaveVoted() {
            VotePlan plan = of("1", "2");

            end(plan, post(plan), responded("1", "prepared", "2", "read-only"));

            assertThat(next(plan)).isEqualTo(new Step.Done());
        }

        @Test
        void unknownResultIsNotAVote() {
            VotePlan plan = of("1");

            assertThat(end(plan, post(plan), responded("1", "maybe"))).isEmpty();
            assertThat(next(plan)).isInstanceOf(Step.Sleep.class);
        }

        @Test
        void planEndsAtTheTimeout() {
            VotePlan plan = of("1");
            nanos = END - 1;
            assertThat(next(plan)).isInstanceOf(Step.Post.class);

            nanos = END;

            assertThat(next(plan)).isEqualTo(new Step.Done());
        }
    }

    @Nested
    class BackingOff {

        @Test
        void pausesGrowToOneSecondForAnyKindOfFailure() {
            VotePlan plan = of("1");
            List<Long> pauses = new ArrayList<>();
            for (CallResult result :
                    List.of(UNUSABLE, NO_RESPONSE, responded(), UNUSABLE, UNUSABLE, UNUSABLE, UNUSABLE)) {
                end(plan, post(plan), result);
                pauses.add(pause(plan).toMillis());
            }

            assertThat(pauses).containsExactly(50L, 100L, 200L, 400L, 800L, 1_000L, 1_000L);
        }

        @Test
        void pauseEndsAtTheTimeout() {
            VotePlan plan = of("1");
            Step.Post post = post(plan);
            nanos = END - 7;
            end(plan, post, UNUSABLE);

            assertThat(pause(plan)).isEqualTo(Duration.ofNanos(7));
        }

        @Test
        void anotherInstanceIsTriedWithoutAPauseAndEachOnlyOnce() {
            core.register("bank", "2", "http://localhost:2");
            VotePlan plan = of("1");
            Step.Post first = post(plan);
            end(plan, first, REFUSED);

            Step.Post second = post(plan);
            end(plan, second, REFUSED);

            assertThat(second.baseUrl()).isNotEqualTo(first.baseUrl());
            assertThat(pause(plan)).isEqualTo(Duration.ofMillis(50));
        }

        @Test
        void emptyResponseCausesAPauseInsteadOfImmediateFailover() {
            core.register("bank", "2", "http://localhost:2");
            VotePlan plan = of("1");
            end(plan, post(plan), REFUSED);
            end(plan, post(plan), responded());

            assertThat(pause(plan)).isEqualTo(Duration.ofMillis(50));
            end(plan, post(plan), REFUSED);
            assertThat(next(plan)).as("failures before an answer do not count").isInstanceOf(Step.Post.class);
        }
    }

    @Nested
    class WhenUnreachable {

        private void advance(Duration time) {
            nanos += time.toNanos();
        }

        private void failOnce(VotePlan plan, CallResult result) {
            end(plan, post(plan), result);
            assertThat(pause(plan)).isPositive();
        }

        @Test
        void targetIsUnreachableAfterConnectionsFailForTheTimeout() {
            VotePlan plan = of("1");
            failOnce(plan, REFUSED);
            advance(DispatchSettings.DEFAULT.unreachableAfter().minusNanos(1));
            failOnce(plan, REFUSED);
            advance(Duration.ofNanos(1));
            end(plan, post(plan), REFUSED);

            assertThat(next(plan))
                    .isEqualTo(new Step.Unreachable(new VoteEvent.Unreachable(BANK, "connection refused")));
        }

        @Test
        void unsentCallDoesNotResetTheUnreachableTimer() {
            VotePlan plan = of("1");
            failOnce(plan, REFUSED);
            advance(DispatchSettings.DEFAULT.unreachableAfter());
            failOnce(plan, NOT_CALLED);
            end(plan, post(plan), REFUSED);

            assertThat(next(plan))
                    .isEqualTo(new Step.Unreachable(new VoteEvent.Unreachable(BANK, "connection refused")));
        }

        @Test
        void callTimeoutResetsTheUnreachableTimer() {
            assertCountsAsReachable(NO_RESPONSE);
        }

        @Test
        void responseResetsTheUnreachableTimer() {
            assertCountsAsReachable(responded());
        }

        @Test
        void errorResponseResetsTheUnreachableTimer() {
            assertCountsAsReachable(UNUSABLE);
        }

        private void assertCountsAsReachable(CallResult received) {
            VotePlan plan = of("1");
            failOnce(plan, REFUSED);
            advance(DispatchSettings.DEFAULT.unreachableAfter());
            failOnce(plan, received);
            failOnce(plan, REFUSED);
        }

        @Test
        void callTimeoutsAloneDoNotMakeATargetUnreachable() {
            VotePlan plan = of("1");
            failOnce(plan, NO_RESPONSE);
            advance(DispatchSettings.DEFAULT.unreachableAfter());

            failOnce(plan, NO_RESPONSE);
        }

        @Test
        void participantWithoutInstancesBecomesUnreachable() {
            CallTarget unregistered = new CallTarget(new ParticipantName("nobody"), null);
            VotePlan plan = new VotePlan(
                    id,
                    unregistered,
                    List.of(new BranchId("1")),
                    END,
                    DispatchSettings.DEFAULT,
                    circuitBreakers,
                    new InstanceSelector(unregistered, 0));
            assertThat(pause(plan)).isEqualTo(Duration.ofMillis(50));
            advance(DispatchSettings.DEFAULT.unreachableAfter());

            assertThat(next(plan))
                    .isEqualTo(
                            new Step.Unreachable(new VoteEvent.Unreachable(unregistered, "no instance is registered")));
        }
    }

    @Nested
    class WithCircuitBreaker {

        private void open() {
            for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
                circuitBreakers.recordFailure(BANK);
            }
            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.OPEN);
        }

        /** Half-opens the circuit, so that exactly one call probes the target. */
        private void halfOpen() {
            open();
            core.now += CircuitSettings.DEFAULT.firstWait().toMillis() + 1;
        }

        @Test
        void openCircuitBlocksCalls() {
            open();
            VotePlan plan = of("1");
            assertThat(pause(plan)).isPositive();
            nanos += DispatchSettings.DEFAULT.unreachableAfter().toNanos();

            assertThat(next(plan))
                    .isEqualTo(new Step.Unreachable(new VoteEvent.Unreachable(BANK, "its circuit is open")));
        }

        @Test
        void connectionFailuresOpenTheCircuit() {
            VotePlan plan = of("1");
            for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
                end(plan, post(plan), REFUSED);
                assertThat(pause(plan)).isPositive();
            }

            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.OPEN);
        }

        @Test
        void otherFailuresDoNotOpenTheCircuit() {
            VotePlan plan = of("1");
            for (CallResult result :
                    List.of(NO_RESPONSE, UNUSABLE, NO_RESPONSE, UNUSABLE, NO_RESPONSE, NO_RESPONSE, NO_RESPONSE)) {
                end(plan, post(plan), result);
                assertThat(pause(plan)).isPositive();
            }

            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
        }

        @Test
        void responseClosesTheCircuit() {
            halfOpen();
            VotePlan plan = of("1");

            end(plan, post(plan), responded("1", "prepared"));

            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
        }

        @Test
        void inconclusiveCallLeavesTheCircuitUnchanged() {
            halfOpen();
            for (CallResult nothing : List.of(NO_RESPONSE, UNUSABLE, NOT_CALLED)) {
                VotePlan plan = of("1");
                end(plan, post(plan), nothing);
                assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.HALF_OPEN);
                assertThat(circuitBreakers.tryAcquire(BANK))
                        .as("another call may look")
                        .isTrue();
                circuitBreakers.release(BANK);
            }
            VotePlan plan = of("1");
            assertThat(post(plan).baseUrl()).isNotEmpty();
            plan.onCallError();
            assertThat(circuitBreakers.tryAcquire(BANK)).isTrue();
        }
    }

    @Test
    void skipsAFailedUrlUntilItWorksAgain() {
        core.register("bank", "2", "http://localhost:2");
        VotePlan plan = of("1");
        Step.Post failed = post(plan);
        end(plan, failed, NO_RESPONSE);
        Step.Post other = post(plan);
        assertThat(other.baseUrl()).isNotEqualTo(failed.baseUrl());
        end(plan, other, responded());
        assertThat(pause(plan)).isPositive();

        assertThat(post(plan).baseUrl()).isEqualTo(other.baseUrl());
    }
}
