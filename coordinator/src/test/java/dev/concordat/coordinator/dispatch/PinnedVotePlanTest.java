package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.dispatch.VotePlan.Step;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests vote requests that must go to one specific instance. {@link VotePlanTest} covers the rules for any target. */
class PinnedVotePlanTest {

    private static final CallTarget ONE = new CallTarget(new ParticipantName("bank"), null, "1");
    private static final CallResult REFUSED = new CallResult.NotReached("connection refused");
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final long BEGIN = 77;
    private static final long END = BEGIN + Duration.ofMinutes(1).toNanos();

    private final FakeCore core = new FakeCore();
    private final CircuitBreakers circuitBreakers =
            new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(core.now));
    private long nanos = BEGIN;

    @BeforeEach
    void oneInstance() {
        core.register("bank", "1", "http://localhost:1");
    }

    private VotePlan of(CallTarget callTarget) {
        return new VotePlan(
                core.id(),
                callTarget,
                List.of(new BranchId("1")),
                END,
                DispatchSettings.DEFAULT,
                circuitBreakers,
                new InstanceSelector(callTarget, 0));
    }

    private Step next(VotePlan plan) {
        return plan.next(core.applied(), nanos, core.now);
    }

    private Step.Post post(VotePlan plan) {
        Step step = next(plan);
        assertThat(step).isInstanceOf(Step.Post.class);
        return (Step.Post) step;
    }

    /** Log time advances only when an entry is written. */
    private void advanceLogTime(Duration time) {
        core.now += time.toMillis();
        core.register("other", "1", "http://localhost:9");
    }

    @Test
    void aCallLastsNoLongerThanTheLease() {
        advanceLogTime(Duration.ofSeconds(4));

        assertThat(post(of(ONE)).callTimeout()).isEqualTo(LEASE.minusSeconds(4));
    }

    @Test
    void aCallLastsASecondThoughTheLeaseIsAboutToEnd() {
        advanceLogTime(LEASE.minusMillis(1_001));
        assertThat(post(of(ONE)).callTimeout()).isEqualTo(Duration.ofMillis(1_001));

        advanceLogTime(Duration.ofMillis(600));
        assertThat(post(of(ONE)).callTimeout()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aCallLastsNoLongerThanTheRound() {
        nanos = END - 5;

        assertThat(post(of(ONE)).callTimeout()).isEqualTo(Duration.ofNanos(5));
    }

    @Test
    void instanceIsUnreachableHalfASecondAfterTheFailedCallBegan() {
        VotePlan plan = of(ONE);
        Step.Post post = post(plan);
        nanos += VotePlan.HOLDER_RETRY_TIMEOUT.toNanos();
        plan.onCallCompleted(post, REFUSED, core.applied(), nanos, core.now);

        assertThat(next(plan))
                .isEqualTo(new Step.Unreachable(new VoteEvent.Unreachable(ONE, "instance 1: connection refused")));
    }

    @Test
    void lastPauseEndsAtTheUnreachableTimeout() {
        VotePlan plan = of(ONE);
        Step.Post post = post(plan);
        nanos += VotePlan.HOLDER_RETRY_TIMEOUT.toNanos() - 3;
        plan.onCallCompleted(post, REFUSED, core.applied(), nanos, core.now);

        assertThat(next(plan)).isEqualTo(new Step.Sleep(3));
    }

    @Test
    void usesNormalPausesBeforeTheUnreachableTimeout() {
        VotePlan plan = of(ONE);
        Step.Post post = post(plan);
        plan.onCallCompleted(post, REFUSED, core.applied(), nanos, core.now);

        assertThat(next(plan)).isEqualTo(new Step.Sleep(Duration.ofMillis(50).toNanos()));
    }

    @Test
    void instanceWithoutALeaseIsUnreachableAfterHalfASecond() {
        CallTarget unregistered = new CallTarget(new ParticipantName("bank"), null, "9");
        VotePlan plan = of(unregistered);
        assertThat(next(plan)).isInstanceOf(Step.Sleep.class);
        nanos += VotePlan.HOLDER_RETRY_TIMEOUT.toNanos();

        assertThat(next(plan))
                .isEqualTo(
                        new Step.Unreachable(new VoteEvent.Unreachable(unregistered, "instance 9: it has no lease")));
    }

    private void registerPolling() {
        core.apply(new Command.Register(ONE.participant(), "1", "", LEASE, "one", List.of()));
    }

    private Step.Post postAfterTheLeaseExpired(VotePlan plan) {
        registerPolling();
        advanceLogTime(LEASE.plusSeconds(5));
        return post(plan);
    }

    @Test
    void pollingInstanceIsCalledAlthoughItsLeaseExpired() {
        Step.Post post = postAfterTheLeaseExpired(of(ONE));

        assertThat(post.baseUrl()).isEqualTo("poll:bank/one");
        assertThat(post.callTimeout()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void instanceWithoutALeaseIsUnreachableAfterOneCallWithoutAResponse() {
        VotePlan plan = of(ONE);
        Step.Post post = postAfterTheLeaseExpired(plan);
        nanos += post.callTimeout().toNanos();
        plan.onCallCompleted(post, new CallResult.NoResponse("late"), core.applied(), nanos, core.now);

        assertThat(next(plan))
                .isEqualTo(new Step.Unreachable(new VoteEvent.Unreachable(ONE, "instance 1: it has no lease")));
    }

    @Test
    void instanceThatRenewsItsLeaseDuringTheCallIsCalledAgain() {
        VotePlan plan = of(ONE);
        Step.Post post = postAfterTheLeaseExpired(plan);
        registerPolling();
        nanos += post.callTimeout().toNanos();
        plan.onCallCompleted(post, new CallResult.NoResponse("late"), core.applied(), nanos, core.now);

        assertThat(next(plan)).isInstanceOf(Step.Sleep.class);
        assertThat(post(plan).callTimeout()).isEqualTo(LEASE);
    }
}
