package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.FakeCore.prepared;
import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the back-off after failed deliveries and the events that end it early. {@link DeliveryPlanTest} covers the rest
 * of the plan.
 */
class DeliveryBackOffTest {

    private static final CallResult REFUSED = new CallResult.NotReached("connection refused");
    private static final ParticipantName BANK = new ParticipantName("bank-a");

    /** Disables jitter, so that every wait has its maximum length. */
    private static final class FixedRandom extends Random {
        private static final long serialVersionUID = 1L;

        @Override
        public long nextLong(long limit) {
            return 0;
        }
    }

    private final FakeCore core = new FakeCore();
    private final CircuitBreakers circuitBreakers =
            new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(core.now));
    private final DeliveryPlan plan = new DeliveryPlan(DispatchSettings.DEFAULT, circuitBreakers, new FixedRandom());

    @BeforeEach
    void registerBank() {
        core.register("bank-a", "1", "http://localhost:1");
    }

    private void load() {
        outstandingIn(core.applied()).forEach(delivery -> plan.deliver(delivery, core.now));
    }

    private List<DeliveryCall> calls() {
        return plan.next(core.now, core.applied()).calls();
    }

    private DeliveryCall only() {
        List<DeliveryCall> calls = calls();
        assertThat(calls).hasSize(1);
        return calls.getFirst();
    }

    /** Advances the clock to the plan's next wake-up and returns the elapsed milliseconds. */
    private long waited() {
        long wait = plan.wakeAt() - core.now;
        core.now = plan.wakeAt();
        return wait;
    }

    private static CallResult response(DeliveryCall deliveryCall, String word) {
        return new CallResult.Responded(deliveryCall.branches().stream()
                .map(key ->
                        new BranchResult(key.transaction().value(), key.branch().value(), word, null))
                .toList());
    }

    @Test
    void theWaitDoublesWithEachFailureInARow() {
        core.commit(prepared("1", "bank-a"));
        load();
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            DeliveryCall deliveryCall = only();
            plan.onCallCompleted(deliveryCall, response(deliveryCall, "retry"), core.now);
            waits.add(waited());
        }

        assertThat(waits).containsExactly(100L, 200L, 400L, 800L);
    }

    @Test
    void earlierAttemptsCountForTheWait() {
        TransactionId id = core.commit(prepared("1", "bank-a"));
        Delivery delivery = outstandingIn(core.applied()).getFirst();
        plan.deliver(
                new Delivery(
                        id, delivery.branch(), delivery.participant(), null, null, delivery.decision(), 3, null, false),
                core.now);
        DeliveryCall deliveryCall = only();
        plan.onCallCompleted(deliveryCall, response(deliveryCall, "retry"), core.now);

        assertThat(waited()).isEqualTo(800);
    }

    @Test
    void newLeaderRetriesAnUnreachableTargetAsOftenAsAnOpenCircuitWould() {
        TransactionId id = core.commit(prepared("1", "bank-a"));
        Delivery delivery = outstandingIn(core.applied()).getFirst();
        plan.deliver(
                new Delivery(
                        id,
                        delivery.branch(),
                        delivery.participant(),
                        null,
                        null,
                        delivery.decision(),
                        20,
                        null,
                        false),
                core.now);
        plan.onCallCompleted(only(), REFUSED, core.now);

        assertThat(waited()).isEqualTo(CircuitSettings.DEFAULT.maxWait().toMillis());
    }

    @Test
    void targetThatGoesDownAfterManyRetryResultsIsRetriedAsOftenAsAnOpenCircuitWould() {
        core.commit(prepared("1", "bank-a"));
        load();
        for (int i = 0; i < 20; i++) {
            DeliveryCall deliveryCall = only();
            plan.onCallCompleted(deliveryCall, response(deliveryCall, "retry"), core.now);
            waited();
        }
        plan.onCallCompleted(only(), REFUSED, core.now);

        assertThat(waited()).isEqualTo(CircuitSettings.DEFAULT.maxWait().toMillis());
    }

    @Test
    void failureReportCarriesTheTimeOfTheNextAttempt() {
        core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall deliveryCall = only();

        assertThat(plan.onCallCompleted(deliveryCall, response(deliveryCall, "retry"), core.now))
                .singleElement()
                .satisfies(report -> {
                    assertThat(report.awaited()).isNull();
                    assertThat(((Command.ReportFailure) report.command())
                                    .nextAttemptAt()
                                    .millis())
                            .isEqualTo(core.now + 100);
                });
    }

    @Test
    void repeatsALostReportWithExponentialBackOff() {
        core.commit(prepared("1", "bank-a"));
        load();
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            DeliveryCall deliveryCall = only();
            List<DeliveryPlan.Report> reports =
                    plan.onCallCompleted(deliveryCall, response(deliveryCall, "done"), core.now);
            plan.onNotRecorded(deliveryCall.branches().getFirst(), core.now);
            assertThat(reports).hasSize(1);
            waits.add(waited());
        }

        assertThat(waits).containsExactly(100L, 200L, 400L);
    }

    @Test
    void lostEventsAffectOnlyReportsInFlight() {
        core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall deliveryCall = only();

        plan.retryUnconfirmed(core.now);

        assertThat(plan.onCallCompleted(deliveryCall, response(deliveryCall, "done"), core.now))
                .hasSize(1);
        plan.retryUnconfirmed(core.now);
        assertThat(waited()).isEqualTo(100);
    }

    @Test
    void checksForAMissingInstanceAtGrowingIntervals() {
        core.commit(prepared("1", "nobody"));
        load();
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            assertThat(plan.next(core.now, core.applied()).reports()).hasSize(i == 0 ? 1 : 0);
            waits.add(waited());
        }

        assertThat(waits).containsExactly(TargetQueue.RECHECK_MILLIS, TargetQueue.RECHECK_MILLIS, 400L, 800L, 1_600L);
    }

    @Test
    void operatorRetryBypassesAnOpenCircuit() {
        core.commit(prepared("1", "bank-a"));
        load();
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuitBreakers.recordFailure(new CallTarget(BANK, null));
        }
        assertThat(calls()).isEmpty();

        plan.deliverNow(outstandingIn(core.applied()).getFirst(), core.now);

        assertThat(calls()).hasSize(1);
    }

    @Test
    void operatorRetryResetsTheBackOff() {
        core.commit(prepared("1", "bank-a"));
        load();
        for (int i = 0; i < 4; i++) {
            DeliveryCall deliveryCall = only();
            plan.onCallCompleted(deliveryCall, response(deliveryCall, "retry"), core.now);
            core.now = plan.wakeAt();
        }
        core.now -= 1;
        plan.deliverNow(outstandingIn(core.applied()).getFirst(), core.now);
        DeliveryCall deliveryCall = only();
        plan.onCallCompleted(deliveryCall, response(deliveryCall, "retry"), core.now);

        assertThat(waited()).isEqualTo(100);
    }

    @Test
    void retriesConnectionFailuresAsSoonAsTheTargetIsReachable() {
        core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall lost = only();
        core.commit(prepared("2", "bank-a"));
        load();
        core.now += TargetQueue.LINGER_MILLIS;
        DeliveryCall received = only();
        plan.onCallCompleted(lost, REFUSED, core.now);
        assertThat(calls()).isEmpty();

        plan.onCallCompleted(received, response(received, "done"), core.now);

        assertThat(only().branches()).isEqualTo(lost.branches());
    }

    @Test
    void retryResultKeepsItsBackOffWhenTheTargetBecomesReachable() {
        core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall notReady = only();
        core.commit(prepared("2", "bank-a"));
        load();
        core.now += TargetQueue.LINGER_MILLIS;
        DeliveryCall lost = only();
        core.commit(prepared("3", "bank-a"));
        load();
        core.now += TargetQueue.LINGER_MILLIS;
        DeliveryCall received = only();
        plan.onCallCompleted(notReady, response(notReady, "retry"), core.now);
        plan.onCallCompleted(lost, REFUSED, core.now);

        plan.onCallCompleted(received, response(received, "done"), core.now);

        assertThat(only().branches()).isEqualTo(lost.branches());
        assertThat(calls()).isEmpty();
    }

    @Test
    void earlierConnectionFailureDoesNotShortenALaterBackOff() {
        core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall first = only();
        plan.onCallCompleted(first, REFUSED, core.now);
        core.now = plan.wakeAt();
        DeliveryCall second = only();
        plan.onCallCompleted(second, response(second, "retry"), core.now);
        core.commit(prepared("2", "bank-a"));
        load();
        core.now += TargetQueue.LINGER_MILLIS;
        DeliveryCall received = only();

        plan.onCallCompleted(received, response(received, "done"), core.now);

        assertThat(calls()).isEmpty();
    }

    @Test
    void stopsSkippingAUrlOnceItResponds() {
        core.register("bank-a", "2", "http://localhost:2");
        core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall first = only();
        plan.onCallCompleted(first, REFUSED, core.now);
        core.now = plan.wakeAt();
        DeliveryCall second = only();
        assertThat(second.address()).isNotEqualTo(first.address());
        plan.onCallCompleted(second, REFUSED, core.now);
        core.now = plan.wakeAt();
        DeliveryCall third = only();
        plan.onCallCompleted(third, response(third, "retry"), core.now);
        core.now = plan.wakeAt();

        assertThat(only().address()).isEqualTo(third.address());
    }

    @Test
    void obsoleteDeliveryDoesNotKeepTheCircuitHalfOpen() {
        TransactionId id = core.commit(prepared("1", "bank-a"));
        load();
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuitBreakers.recordFailure(new CallTarget(BANK, null));
        }
        core.now += CircuitSettings.DEFAULT.firstWait().toMillis() + 1;
        core.apply(new Command.Acknowledge(id, new BranchId("1")));
        assertThat(calls()).isEmpty();

        assertThat(circuitBreakers.tryAcquire(new CallTarget(BANK, null))).isTrue();
    }

    @Test
    void callsAllTargetsThatAreDueAtTheSameTime() {
        core.register("bank-b", "1", "http://localhost:2");
        core.register("bank-c", "1", "http://localhost:3");
        core.commit(prepared("1", "bank-a"), prepared("2", "bank-b"), prepared("3", "bank-c"));
        load();

        assertThat(calls())
                .extracting(DeliveryCall::address)
                .containsExactlyInAnyOrder("http://localhost:1", "http://localhost:2", "http://localhost:3");
    }

    @Test
    void theTargetThatIsDueFirstWakesThePlan() {
        core.register("bank-b", "1", "http://localhost:2");
        core.commit(prepared("1", "bank-a"));
        core.commit(prepared("1", "bank-b"));
        load();
        List<DeliveryCall> calls = calls();
        for (int i = 0; i < calls.size(); i++) {
            DeliveryCall deliveryCall = calls.get(i);
            plan.onCallCompleted(deliveryCall, response(deliveryCall, "retry"), core.now + 10L * i);
        }

        assertThat(waited()).isEqualTo(100);
        assertThat(only().address()).isEqualTo(calls.getFirst().address());
        assertThat(waited()).isEqualTo(10);
        assertThat(only().address()).isEqualTo(calls.getLast().address());
    }

    @Test
    void completedDeliveryLeavesNoWakeUp() {
        core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall deliveryCall = only();
        plan.onCallCompleted(deliveryCall, response(deliveryCall, "done"), core.now);

        plan.onRecorded(deliveryCall.branches().getFirst(), core.now);

        assertThat(plan.size()).isZero();
        assertThat(plan.wakeAt()).isEqualTo(Long.MAX_VALUE);
        core.now += Duration.ofHours(1).toMillis();
        assertThat(calls()).isEmpty();
    }

    @Test
    void callForForgottenBranchesProducesNoReport() {
        TransactionId id = core.commit(prepared("1", "bank-a"));
        load();
        DeliveryCall deliveryCall = only();
        plan.forget(id);

        assertThat(plan.onCallCompleted(deliveryCall, response(deliveryCall, "done"), core.now))
                .isEmpty();
        assertThat(plan.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void unreachableHolderIsNeverTheNextInstanceCalled() {
        for (long seed = 0; seed < 10; seed++) {
            FakeCore clinic = new FakeCore();
            clinic.register("clinic", "i-1", "http://localhost:11");
            clinic.register("clinic", "i-2", "http://localhost:12");
            clinic.abort(FakeCore.held("1", "clinic", "i-2", null));
            CircuitBreakers closed =
                    new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(clinic.now));
            DeliveryPlan drawn = new DeliveryPlan(DispatchSettings.DEFAULT, closed, new Random(seed));
            outstandingIn(clinic.applied()).forEach(delivery -> drawn.deliver(delivery, clinic.now));
            DeliveryCall first =
                    drawn.next(clinic.now, clinic.applied()).calls().getFirst();
            assertThat(first.address()).isEqualTo("http://localhost:12");

            drawn.onCallCompleted(first, REFUSED, clinic.now);

            assertThat(drawn.next(clinic.now, clinic.applied()).calls())
                    .as("seed %s", seed)
                    .extracting(DeliveryCall::address)
                    .containsExactly("http://localhost:11");
        }
    }
}
