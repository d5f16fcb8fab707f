package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.FakeCore.START;
import static dev.concordat.coordinator.dispatch.FakeCore.held;
import static dev.concordat.coordinator.dispatch.FakeCore.prepared;
import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class DeliveryPlanTest {

    private static final long SEED = 42;
    private static final ParticipantName BANK = new ParticipantName("bank-a");
    private static final CallResult REFUSED = new CallResult.NotReached("connection refused");

    private final FakeCore core = new FakeCore();
    private final InstantSource clock = () -> Instant.ofEpochMilli(core.now);
    private final CircuitBreakers circuitBreakers = new CircuitBreakers(CircuitSettings.DEFAULT, clock);
    private final DeliveryPlan plan = new DeliveryPlan(DispatchSettings.DEFAULT, circuitBreakers, new Random(SEED));

    @BeforeEach
    void twoBanks() {
        core.register("bank-a", "1", "http://localhost:1");
        core.register("bank-b", "1", "http://localhost:2");
    }

    @Nested
    class Batching {

        @Test
        void aDecisionThatIsNotAppliedIsNotSent() {
            plan.deliver(
                    new Delivery(
                            core.id(),
                            new BranchId("1"),
                            new ParticipantName("bank-a"),
                            null,
                            null,
                            Decision.COMMIT,
                            0,
                            null,
                            false),
                    core.now);

            assertThat(next()).isEmpty();
            assertThat(plan.size()).isZero();
        }

        @Test
        void aCallCarriesAtMost256Branches() {
            for (int i = 0; i < 300; i++) {
                core.commit(prepared("1", "bank-a"));
            }
            loadAll();

            assertThat(next())
                    .extracting(deliveryCall -> deliveryCall.deliveries().size())
                    .containsExactly(256);
            advancePastBatchDelay();
            assertThat(next())
                    .extracting(deliveryCall -> deliveryCall.deliveries().size())
                    .containsExactly(44);
        }

        @Test
        void batchesDeliveriesThatArriveDuringACall() {
            core.commit(prepared("1", "bank-a"));
            loadAll();
            DeliveryCall first = only();
            commit(4);
            assertThat(next()).isEmpty();

            String transaction = first.deliveries().getFirst().transaction().value();
            finish(first, new CallResult.Responded(List.of(new BranchResult(transaction, "1", "done", null))));

            assertThat(only().deliveries()).hasSize(4);
        }

        private void commit(int transactions) {
            for (int i = 0; i < transactions; i++) {
                core.commit(prepared("1", "bank-a"));
            }
            loadAll();
        }

        @Test
        void fewDeliveriesDoNotWaitForEachOther() {
            for (int i = 0; i < 4; i++) {
                commit(1);
                assertThat(only().deliveries()).hasSize(1);
            }
        }

        @Test
        void slowCallDelaysOtherDeliveriesOnlyBriefly() {
            commit(4);
            only();
            core.commit(prepared("1", "bank-a"));
            loadAll();

            assertThat(plan.wakeAt()).isEqualTo(core.now + TargetQueue.LINGER_MILLIS);
            core.now = plan.wakeAt() - 1;
            assertThat(next()).isEmpty();
            core.now = plan.wakeAt();
            assertThat(only().deliveries()).hasSize(1);
        }

        @Test
        void fullBatchDoesNotWaitForACallInFlight() {
            core.commit(prepared("1", "bank-a"));
            loadAll();
            only();
            for (int i = 0; i < 256; i++) {
                core.commit(prepared("1", "bank-a"));
            }
            loadAll();

            assertThat(only().deliveries()).hasSize(256);
        }

        @Test
        void sendsCommitsAndAbortsInSeparateCalls() {
            for (int i = 0; i < 5; i++) {
                core.commit(prepared("1", "bank-a"));
                core.abort(prepared("1", "bank-a"));
            }
            loadAll();

            List<DeliveryCall> calls = next();
            advancePastBatchDelay();
            calls.addAll(next());

            assertThat(calls)
                    .extracting(
                            DeliveryCall::verb,
                            deliveryCall -> deliveryCall.deliveries().size())
                    .containsExactly(tuple(Verb.COMMIT, 5), tuple(Verb.ABORT, 5));
        }

        @Test
        void callsInFlightToOneParticipantDoNotDelayAnother() {
            for (int i = 0; i < 5 * 256; i++) {
                core.commit(prepared("1", "bank-a"));
            }
            loadAll();
            assertThat(next()).hasSize(4);

            TransactionId other = core.commit(prepared("1", "bank-b"));
            loadAll();

            assertThat(next()).singleElement().satisfies(deliveryCall -> {
                assertThat(deliveryCall.target().participant().value()).isEqualTo("bank-b");
                assertThat(deliveryCall.deliveries().getFirst().transaction()).isEqualTo(other);
            });
        }

        @Test
        void usesABranchsOwnCallbackUrl() {
            core.commit(FakeCore.at("1", "bank-a", "http://localhost:9/x", Vote.PREPARED));
            loadAll();

            assertThat(next()).extracting(DeliveryCall::address).containsExactly("http://localhost:9/x");
        }

        @Test
        void doesNotSendTheSameDeliveryTwiceConcurrently() {
            core.commit(prepared("1", "bank-a"));
            loadAll();
            loadAll();
            assertThat(next()).hasSize(1);

            loadAll();

            assertThat(next()).isEmpty();
        }
    }

    @Nested
    class Results {

        private TransactionId id = core.id();
        private DeliveryCall deliveryCall = new DeliveryCall(
                new CallTarget(new ParticipantName("x"), null),
                "x",
                List.of(new Delivery(
                        id, new BranchId("1"), new ParticipantName("x"), null, null, Decision.COMMIT, 0, null, false)));

        @BeforeEach
        void startOneCall() {
            id = core.commit(prepared("1", "bank-a"));
            loadAll();
            deliveryCall = only();
        }

        @Test
        void doneResultIsAcknowledgedAndRemovedFromThePlan() {
            finish(deliveryCall, response("done"));

            assertThat(core.submitted(Command.Acknowledge.class)).hasSize(1);
            assertThat(plan.size()).isZero();
            assertThat(outstandingIn(core.applied())).isEmpty();
        }

        @Test
        void redeliversAfterALostAcknowledgement() {
            core.available = false;
            finish(deliveryCall, response("done"));
            core.available = true;

            DeliveryCall repeated = onlyCallAfterDelay();
            finish(repeated, response("done"));

            assertThat(plan.size()).isZero();
        }

        @Test
        void doesNotRedeliverAHazardUntilAnOperatorRetries() {
            finish(deliveryCall, response("hazard"));
            core.now += 3_600_000;
            loadAll();
            assertThat(next()).isEmpty();

            core.apply(new Command.Retry(id, null));
            outstandingIn(core.applied()).forEach(delivery -> plan.deliverNow(delivery, core.now));

            assertThat(next()).hasSize(1);
        }

        @Test
        void honoursAnOperatorRetryWhileTheHazardReportIsInFlight() {
            List<DeliveryPlan.Report> inFlight = plan.onCallCompleted(deliveryCall, response("hazard"), core.now);
            plan.deliverNow(deliveryCall.deliveries().getFirst(), core.now);
            inFlight.forEach(DeliveryPlanTest.this::submit);
            core.apply(new Command.Retry(id, null));

            assertThat(next()).hasSize(1);
        }

        @Test
        void retryIsReportedOnceWithTheNextAttempt() {
            finish(deliveryCall, response("retry"));

            assertThat(core.submitted(Command.ReportFailure.class))
                    .singleElement()
                    .satisfies(failure -> {
                        assertThat(failure.error()).isEqualTo("retry: text");
                        assertThat(failure.nextAttemptAt().millis()).isBetween(START + 50, START + 100);
                    });
            assertThat(next()).isEmpty();
            assertThat(onlyCallAfterDelay().deliveries()).hasSize(1);
        }

        @Test
        void missingUnknownOrContradictoryResultsAreFailures() {
            BranchResult other = new BranchResult(core.id().value(), "1", "done", null);
            BranchResult sibling = new BranchResult(id.value(), "2", "done", null);
            finish(deliveryCall, new CallResult.Responded(List.of(other, sibling)));
            assertThat(lastError()).isEqualTo("the response has no result for this branch");

            finish(onlyCallAfterDelay(), response("DONE"));
            assertThat(lastError()).startsWith("unknown result");

            BranchResult done = new BranchResult(id.value(), "1", "done", null);
            BranchResult retry = new BranchResult(id.value(), "1", "retry", null);
            finish(onlyCallAfterDelay(), new CallResult.Responded(List.of(done, retry)));
            assertThat(lastError()).isEqualTo("the response has no result for this branch");

            assertThat(core.submitted(Command.Acknowledge.class)).isEmpty();
        }

        @Test
        void hazardResultForAnAbortIsAFailure() {
            TransactionId aborted = core.abort(prepared("1", "bank-b"));
            loadAll();
            finish(only(), new CallResult.Responded(List.of(new BranchResult(aborted.value(), "1", "hazard", null))));

            assertThat(core.submitted(Command.ReportHazard.class)).isEmpty();
            assertThat(core.submitted(Command.ReportFailure.class)).hasSize(1);
        }

        @Test
        void stopsDeliveringToAResolvedBranch() {
            finish(deliveryCall, response("retry"));
            core.apply(new Command.Resolve(
                    id, new BranchId("1"), new Resolution(Resolution.VerifiedOutcome.COMMITTED, "gone", "me")));
            core.now += 60_000;

            assertThat(next()).isEmpty();
            assertThat(plan.size()).isZero();
        }

        @Test
        void aCompletedTransactionIsDropped() {
            finish(deliveryCall, response("retry"));

            plan.forget(id);

            assertThat(plan.size()).isZero();
            assertThat(plan.wakeAt()).isEqualTo(Long.MAX_VALUE);
        }

        private CallResult response(String word) {
            return new CallResult.Responded(List.of(new BranchResult(id.value(), "1", word, "text")));
        }

        private String lastError() {
            return core.submitted(Command.ReportFailure.class).getLast().error();
        }
    }

    @Nested
    class BackOffAndCircuit {

        @Test
        void backOffGrowsUpToItsCap() {
            BackOff backOff = new BackOff(
                    DispatchSettings.DEFAULT.firstBackOff(), DispatchSettings.DEFAULT.maxBackOff(), new Random(SEED));

            for (int failures = 1; failures < 100; failures++) {
                long full = Math.min(30_000, 100L << Math.min(failures - 1, 20));
                assertThat(backOff.delayMillis(failures)).isBetween(full / 2, full);
            }
        }

        @Test
        void theCircuitOpensAndWritesNothingUntilItHalfOpens() {
            failUntilOpen();
            int written = core.submitted(Command.ReportFailure.class).size();
            core.now += 500;

            assertThat(next()).isEmpty();
            assertThat(core.submitted(Command.ReportFailure.class)).hasSize(written);
        }

        @Test
        void probesATargetWithAFewBranchesAndThenSendsTheRest() {
            failUntilOpen();
            core.now += 1_100;

            DeliveryCall probe = only();
            assertThat(probe.deliveries()).hasSize(8);
            assertThat(circuitBreakers.stateOf(new ParticipantName("bank-a"))).isEqualTo(CircuitState.HALF_OPEN);
            assertThat(next()).isEmpty();

            finish(probe, allDone(probe));
            assertThat(circuitBreakers.stateOf(new ParticipantName("bank-a"))).isEqualTo(CircuitState.CLOSED);
            List<DeliveryCall> rest = next();
            assertThat(rest.stream()
                            .mapToInt(deliveryCall -> deliveryCall.deliveries().size())
                            .sum())
                    .isEqualTo(12);
        }

        @Test
        void abandonedPlanDoesNotKeepTheCircuitHalfOpen() {
            failUntilOpen();
            core.now += 1_100;
            assertThat(next()).hasSize(1);

            plan.abandon();
            DeliveryPlan successor = new DeliveryPlan(DispatchSettings.DEFAULT, circuitBreakers, new Random(SEED));
            outstandingIn(core.applied()).forEach(delivery -> successor.deliver(delivery, core.now));

            assertThat(successor.next(core.now, core.applied()).calls()).hasSize(1);
        }

        @Test
        void triesANewInstanceImmediately() {
            failUntilOpen();

            core.register("bank-a", "2", "http://localhost:3");
            plan.onInstanceUp(new ParticipantName("bank-a"), "http://localhost:3", core.now);

            assertThat(next()).hasSize(1);
        }

        @Test
        void errorResponsesDoNotOpenTheCircuit() {
            core.commit(prepared("1", "bank-a"));
            loadAll();
            for (int i = 0; i < 20; i++) {
                finish(onlyCallAfterDelay(), new CallResult.Unusable("status 404"));
            }

            assertThat(circuitBreakers.stateOf(new ParticipantName("bank-a"))).isEqualTo(CircuitState.CLOSED);
        }

        @Test
        void reportsAnOutageAndItsEndToTheLogOnceEach() {
            failUntilOpen();
            core.now += 1_100;
            finish(only(), REFUSED);
            core.now += 5_000;
            DeliveryCall probe = only();

            assertThat(core.submitted(Command.ReportReach.class))
                    .containsExactly(new Command.ReportReach(BANK, "connection refused"));

            finish(probe, allDone(probe));
            next();

            assertThat(core.submitted(Command.ReportReach.class))
                    .containsExactly(
                            new Command.ReportReach(BANK, "connection refused"), new Command.ReportReach(BANK, null));
        }

        @Test
        void probeThatWasNotSentDoesNotCloseTheCircuit() {
            failUntilOpen();
            core.now += 1_100;
            finish(only(), new CallResult.NotCalled("no connection to spare"));

            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.HALF_OPEN);
            DeliveryCall probe = onlyCallAfterDelay();
            assertThat(probe.deliveries()).as("still a few").hasSize(TargetQueue.PROBE_BATCH_SIZE);
            assertThat(core.submitted(Command.ReportReach.class))
                    .containsExactly(new Command.ReportReach(BANK, "connection refused"));

            finish(probe, allDone(probe));
            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
        }

        @Test
        void reportsWhyABranchOfAnUnreachableParticipantIsDelayed() {
            failUntilOpen();
            next();

            TransactionId late = core.commit(prepared("1", "bank-a"));
            plan.deliver(deliveryOf(late), core.now);
            next();

            assertThat(core.submitted(Command.ReportFailure.class))
                    .filteredOn(failure -> failure.id().equals(late))
                    .singleElement()
                    .satisfies(failure -> assertThat(failure.error())
                            .isEqualTo("not called yet, the participant is unreachable: connection refused"));
        }

        private Delivery deliveryOf(TransactionId id) {
            return outstandingIn(core.applied()).stream()
                    .filter(delivery -> delivery.transaction().equals(id))
                    .findFirst()
                    .orElseThrow();
        }

        private void failUntilOpen() {
            for (int i = 0; i < 20; i++) {
                core.commit(prepared("1", "bank-a"));
            }
            loadAll();
            while (circuitBreakers.stateOf(new ParticipantName("bank-a")) == CircuitState.CLOSED) {
                finish(onlyCallAfterDelay(), REFUSED);
            }
        }
    }

    @Nested
    class Instances {

        @Test
        void callsInstancesRoundRobin() {
            core.register("bank-a", "2", "http://localhost:3");
            List<String> called = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                core.commit(prepared("1", "bank-a"));
                loadAll();
                advancePastBatchDelay();
                called.add(only().address());
            }

            assertThat(called).containsOnly("http://localhost:1", "http://localhost:3");
            assertThat(called.get(0)).isEqualTo(called.get(2)).isNotEqualTo(called.get(1));
        }

        @Test
        void skipsAFailedInstance() {
            core.register("bank-a", "2", "http://localhost:3");
            core.commit(prepared("1", "bank-a"));
            loadAll();
            DeliveryCall first = only();
            finish(first, REFUSED);

            for (int i = 0; i < 3; i++) {
                DeliveryCall next = onlyCallAfterDelay();
                assertThat(next.address()).isNotEqualTo(first.address());
                finish(next, new CallResult.Unusable("status 500"));
            }
        }

        @Test
        void stillTriesInstancesWithExpiredLeases() {
            core.now += 60_000;
            core.commit(prepared("1", "bank-a"));
            loadAll();

            assertThat(next()).hasSize(1);
        }

        @Test
        void reportsMissingInstancesOnceAndWaitsForOne() {
            core.commit(prepared("1", "nobody"));
            loadAll();
            for (int i = 0; i < 1_000; i++) {
                assertThat(next()).isEmpty();
                core.now += 100;
            }
            assertThat(core.submitted(Command.ReportFailure.class))
                    .extracting(Command.ReportFailure::error)
                    .containsExactly("no instance of this participant is registered");

            core.register("nobody", "1", "http://localhost:4");
            plan.onInstanceUp(new ParticipantName("nobody"), "http://localhost:4", core.now);

            assertThat(next()).hasSize(1);
        }
    }

    @Nested
    class HeldBranches {

        @BeforeEach
        void threeInstances() {
            core.register("clinic", "i-1", "http://localhost:11");
            core.register("clinic", "i-2", "http://localhost:12");
            core.register("clinic", "i-3", "http://localhost:13");
        }

        @Test
        void sendsTheAbortToTheHoldingInstance() {
            for (int i = 0; i < 6; i++) {
                core.abort(held("1", "clinic", "i-2", null));
            }
            loadAll();

            assertThat(next()).singleElement().satisfies(deliveryCall -> {
                assertThat(deliveryCall.address()).isEqualTo("http://localhost:12");
                assertThat(deliveryCall.deliveries()).hasSize(6);
            });
        }

        @Test
        void usesTheHoldersNewUrl() {
            core.abort(held("1", "clinic", "i-2", null));
            loadAll();
            core.register("clinic", "i-2", "http://localhost:22");

            assertThat(only().address()).isEqualTo("http://localhost:22");
        }

        @Test
        void anyInstanceAbortsAPreparedBranch() {
            List<String> called = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                core.abort(held("1", "clinic", "i-2", Vote.PREPARED));
                loadAll();
                advancePastBatchDelay();
                called.add(only().address());
            }

            assertThat(called).doesNotHaveDuplicates().hasSize(3);
        }

        @Test
        void anotherInstanceAbortsIfTheHoldersLeaseHasExpired() {
            core.now += 14_000;
            core.register("clinic", "i-3", "http://localhost:13");
            core.now += 2_000;
            core.abort(held("1", "clinic", "i-2", null));
            loadAll();

            DeliveryCall deliveryCall = only();
            assertThat(deliveryCall.address()).isEqualTo("http://localhost:13");
            assertThat(core.submitted(Command.ReportFailure.class)).isEmpty();
            finish(deliveryCall, allDone(deliveryCall));
            assertThat(plan.size()).isZero();
        }

        @Test
        void anotherInstanceAbortsIfTheHolderIsUnknown() {
            core.abort(held("1", "clinic", "i-9", null));
            loadAll();

            assertThat(next()).hasSize(1);
        }

        @Test
        void anotherInstanceAbortsImmediatelyIfTheHolderIsUnreachable() {
            core.abort(held("1", "clinic", "i-2", null));
            loadAll();
            finish(only(), REFUSED);

            DeliveryCall second = only();
            assertThat(second.address()).isNotEqualTo("http://localhost:12");
            finish(second, allDone(second));
            assertThat(plan.size()).isZero();
            assertThat(plan.wakeAt()).isEqualTo(Long.MAX_VALUE);
        }

        @Test
        void doesNotWaitForAHolderWhoseCircuitIsOpen() {
            CallTarget dead = new CallTarget(new ParticipantName("clinic"), null, "i-2");
            while (circuitBreakers.stateOf(dead) == CircuitState.CLOSED) {
                circuitBreakers.recordFailure(dead);
            }
            core.abort(held("1", "clinic", "i-2", null));
            loadAll();

            assertThat(next()).hasSize(1);
        }

        @Test
        void retriesAReachableButFailingHolderALimitedNumberOfTimes() {
            core.abort(held("1", "clinic", "i-2", null));
            loadAll();
            List<String> called = new ArrayList<>();
            for (int i = 0; i < DeliveryPlan.MAX_ATTEMPTS_AT_HOLDER + 3; i++) {
                DeliveryCall deliveryCall = onlyCallAfterDelay();
                called.add(deliveryCall.address());
                finish(deliveryCall, new CallResult.Unusable("status 500"));
            }

            assertThat(called.subList(0, DeliveryPlan.MAX_ATTEMPTS_AT_HOLDER)).containsOnly("http://localhost:12");
            assertThat(called.subList(DeliveryPlan.MAX_ATTEMPTS_AT_HOLDER, called.size()))
                    .contains("http://localhost:11", "http://localhost:13");
        }

        @Test
        void newLeaderSkipsTheHolderAfterEnoughRecordedAttempts() {
            core.abort(held("1", "clinic", "i-2", null));
            loadAll();
            for (int i = 0; i < DeliveryPlan.MAX_ATTEMPTS_AT_HOLDER; i++) {
                finish(onlyCallAfterDelay(), new CallResult.Unusable("status 500"));
            }
            DeliveryPlan successor = new DeliveryPlan(DispatchSettings.DEFAULT, circuitBreakers, new Random(SEED));
            outstandingIn(core.applied()).forEach(delivery -> successor.deliver(delivery, core.now));

            assertThat(successor.next(core.now, core.applied()).calls())
                    .extracting(deliveryCall -> deliveryCall.target().instance())
                    .containsExactly((String) null);
        }
    }

    /** Advances the clock until deliveries that are due now no longer wait for a call in flight. */
    private void advancePastBatchDelay() {
        core.now += TargetQueue.LINGER_MILLIS;
    }

    private void loadAll() {
        outstandingIn(core.applied()).forEach(delivery -> plan.deliver(delivery, core.now));
    }

    private List<DeliveryCall> next() {
        DeliveryPlan.Work work = plan.next(core.now, core.applied());
        work.reports().forEach(this::submit);
        return work.calls();
    }

    private DeliveryCall only() {
        List<DeliveryCall> calls = next();
        assertThat(calls).hasSize(1);
        return calls.getFirst();
    }

    private DeliveryCall onlyCallAfterDelay() {
        for (int i = 0; i < 100_000; i++) {
            List<DeliveryCall> calls = next();
            if (!calls.isEmpty()) {
                assertThat(calls).hasSize(1);
                return calls.getFirst();
            }
            core.now += 10;
        }
        throw new AssertionError("nothing was ever due again");
    }

    private void finish(DeliveryCall deliveryCall, CallResult result) {
        plan.onCallCompleted(deliveryCall, result, core.now).forEach(this::submit);
    }

    private void submit(DeliveryPlan.Report report) {
        boolean recorded = !core.submit(report.command()).isCompletedExceptionally();
        if (report.awaited() != null && recorded) {
            plan.onRecorded(report.awaited(), core.now);
        } else if (report.awaited() != null) {
            plan.onNotRecorded(report.awaited(), core.now);
        }
    }

    static CallResult allDone(DeliveryCall deliveryCall) {
        return new CallResult.Responded(deliveryCall.branches().stream()
                .map(key ->
                        new BranchResult(key.transaction().value(), key.branch().value(), "done", null))
                .toList());
    }
}
