package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.DeliveryPlanTest.allDone;
import static dev.concordat.coordinator.dispatch.FakeCore.prepared;
import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a leadership term handles log events. {@link DeliveryPlanTest} covers when and where calls are made. */
class DeliveryTermTest {

    private final FakeCore core = new FakeCore();
    private final CircuitBreakers circuitBreakers =
            new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(core.now));

    @BeforeEach
    void registerBank() {
        core.register("bank-a", "1", "http://localhost:1");
    }

    @Test
    void newTermInheritsOutstandingDeliveries() {
        core.commit(prepared("1", "bank-a"));
        core.abort(prepared("1", "bank-a"));

        DeliveryTerm term = term();

        assertThat(term.size()).isEqualTo(2);
        List<DeliveryCall> calls = calls(term);
        core.now += TargetQueue.LINGER_MILLIS;
        calls.addAll(calls(term));
        assertThat(calls).extracting(DeliveryCall::verb).containsExactlyInAnyOrder(Verb.COMMIT, Verb.ABORT);
    }

    @Test
    void deliversDecisionsAppliedDuringTheTerm() {
        DeliveryTerm term = term();
        TransactionId id = core.commit(prepared("1", "bank-a"));

        term.onApplied(delivered(id), core.now);

        assertThat(calls(term))
                .singleElement()
                .satisfies(deliveryCall -> assertThat(deliveryCall.branches())
                        .extracting(BranchKey::transaction)
                        .containsExactly(id));
    }

    @Test
    void stopsDeliveringCompletedOrForgottenTransactions() {
        TransactionId first = core.commit(prepared("1", "bank-a"));
        TransactionId second = core.commit(prepared("1", "bank-a"));
        DeliveryTerm term = term();

        term.onApplied(completed(first), core.now);
        assertThat(term.size()).isEqualTo(1);
        term.onApplied(List.of(new Effect.Forgotten(second)), core.now);

        assertThat(term.size()).isZero();
        assertThat(calls(term)).isEmpty();
    }

    @Test
    void waitingDeliveriesBecomeDueWhenAnInstanceComesUp() {
        core.commit(prepared("1", "bank-b"));
        DeliveryTerm term = term();
        assertThat(calls(term)).isEmpty();
        core.register("bank-b", "1", "http://localhost:2");
        assertThat(calls(term)).isEmpty();

        term.onApplied(List.of(new Effect.InstanceUp(new ParticipantName("bank-b"), "http://localhost:2")), core.now);

        assertThat(calls(term)).hasSize(1);
    }

    @Test
    void operatorRetryIsDueImmediately() {
        TransactionId id = core.commit(prepared("1", "bank-a"));
        DeliveryTerm term = term();
        DeliveryCall deliveryCall = calls(term).getFirst();
        term.onCallCompleted(deliveryCall, new CallResult.NotReached("connection refused"), core.now);
        assertThat(calls(term)).isEmpty();

        term.onApplied(
                outstandingIn(core.applied()).stream()
                        .filter(delivery -> delivery.transaction().equals(id))
                        .<Effect>map(Effect.DeliverNow::new)
                        .toList(),
                core.now);

        assertThat(calls(term)).hasSize(1);
    }

    @Test
    void reportsADoneBranchAndDropsItOnceTheReportIsApplied() {
        core.commit(prepared("1", "bank-a"));
        DeliveryTerm term = term();
        DeliveryPlan.Report report = report(term);

        term.onSubmitted(awaited(report), core.apply(report.command()), core.now);

        assertThat(report.command()).isInstanceOf(Command.Acknowledge.class);
        assertThat(term.size()).isZero();
    }

    @Test
    void redeliversADoneBranchIfItsReportHasAnUnknownOutcome() {
        core.commit(prepared("1", "bank-a"));
        DeliveryTerm term = term();

        term.onSubmitted(awaited(report(term)), null, core.now);

        assertRedelivered(term);
    }

    @Test
    void redeliversADoneBranchIfItsReportIsRejected() {
        TransactionId id = core.commit(prepared("1", "bank-a"));
        DeliveryTerm term = term();

        term.onSubmitted(awaited(report(term)), new Reply.Rejected(new Rejection.TransactionUnknown(id)), core.now);

        assertRedelivered(term);
    }

    @Test
    void reloadsDeliveriesFromTheStateAfterLostEvents() {
        DeliveryTerm term = term();
        core.commit(prepared("1", "bank-a"));

        term.reload(core.applied(), core.now);

        assertThat(calls(term)).hasSize(1);
    }

    @Test
    void laterRepeatsAReportThatWasInFlightWhenEventsWereLost() {
        core.commit(prepared("1", "bank-a"));
        DeliveryTerm term = term();
        assertThat(awaited(report(term))).isNotNull();

        term.reload(core.applied(), core.now);

        assertRedelivered(term);
    }

    /**
     * The log rejects reports that it cannot record in time. Without this limit, a quarter of a backlog of 200,000
     * branches is delivered twice.
     */
    @Test
    void deliversNoFasterThanTheLogRecordsResults() {
        DeliveryTerm term = term();
        backlog("bank-a", 2 * DeliveryTerm.MAX_UNRECORDED);
        term.onApplied(allDelivered(), core.now);
        Deque<DeliveryPlan.Report> inFlight = new ArrayDeque<>();
        for (List<DeliveryCall> calls = calls(term); !calls.isEmpty(); calls = calls(term)) {
            calls.forEach(deliveryCall ->
                    inFlight.addAll(term.onCallCompleted(deliveryCall, allDone(deliveryCall), core.now)));
        }

        assertThat(inFlight)
                .hasSizeBetween(
                        DeliveryTerm.MAX_UNRECORDED,
                        DeliveryTerm.MAX_UNRECORDED
                                + DispatchSettings.DEFAULT.maxConcurrentCalls() * DispatchSettings.DEFAULT.maxBatch());
        assertThat(term.wakeAt()).isEqualTo(Long.MAX_VALUE);

        while (inFlight.size() >= DeliveryTerm.MAX_UNRECORDED) {
            DeliveryPlan.Report report = inFlight.remove();
            term.onSubmitted(awaited(report), core.apply(report.command()), core.now);
        }
        assertThat(calls(term)).isNotEmpty();
    }

    @Test
    void reportsDelayReasonsInLimitedBatches() {
        int count = 2 * DeliveryPlan.MAX_BLOCKED_REPORTS + 1;
        DeliveryTerm term = term();
        backlog("bank-of-nobody", count);
        term.onApplied(allDelivered(), core.now);
        List<Integer> reports = new ArrayList<>();
        for (int sum = 0; sum < count; sum += reports.getLast()) {
            reports.add(term.next(core.now, core.applied()).reports().size());
            core.now += TargetQueue.RECHECK_MILLIS;
        }

        assertThat(reports).containsExactly(DeliveryPlan.MAX_BLOCKED_REPORTS, DeliveryPlan.MAX_BLOCKED_REPORTS, 1);
    }

    /** Reading a backlog of a million before delivering anything would stall a new leader for up to 23 s. */
    @Test
    void loadingOneParticipantsBacklogDoesNotDelayOthers() {
        backlog("bank-of-nobody", 10 * BacklogScan.CHUNK_SIZE);
        TransactionId inFlight = core.commit(prepared("1", "bank-a"));
        DeliveryTerm term = term();
        TransactionId fresh = core.commit(prepared("1", "bank-a"));
        term.onApplied(delivered(fresh), core.now);

        List<DeliveryCall> calls = calls(term);

        assertThat(calls)
                .singleElement()
                .satisfies(deliveryCall -> assertThat(deliveryCall.branches())
                        .extracting(BranchKey::transaction)
                        .containsExactly(inFlight, fresh));
        assertThat(term.size()).as("read meanwhile").isEqualTo(2 * BacklogScan.CHUNK_SIZE + 1);
        assertThat(term.wakeAt()).as("the rest is read without a pause").isLessThanOrEqualTo(core.now);
    }

    @Test
    void deliversEachBranchOnceEvenIfTheBacklogIsReloadedHalfway() {
        List<TransactionId> backlog = backlog("bank-a", 5 * BacklogScan.CHUNK_SIZE + 1);
        DeliveryTerm term = term();
        core.apply(new Command.Acknowledge(backlog.removeFirst(), new BranchId("1")));
        List<TransactionId> reported = new ArrayList<>();

        for (int step = 0; step < 100 && term.wakeAt() != Long.MAX_VALUE; step++) {
            for (DeliveryCall deliveryCall : calls(term)) {
                deliveryCall.branches().forEach(branch -> reported.add(branch.transaction()));
                term.onCallCompleted(deliveryCall, allDone(deliveryCall), core.now)
                        .forEach(report -> term.onSubmitted(awaited(report), core.apply(report.command()), core.now));
            }
            if (step == 1) {
                term.reload(core.applied(), core.now);
            }
        }

        assertThat(reported).containsExactlyInAnyOrderElementsOf(backlog);
        assertThat(outstandingIn(core.applied())).isEmpty();
        assertThat(term.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void findsAnOldTransactionWithALostEffectBehindABacklog() {
        TransactionId old = core.id();
        backlog("bank-of-nobody", 2 * BacklogScan.CHUNK_SIZE);
        DeliveryTerm term = term();
        assertThat(calls(term)).isEmpty();
        core.apply(new Command.DecideCommit(old, List.of(prepared("1", "bank-a"))));
        assertThat(calls(term)).as("all was read before").isEmpty();

        term.reload(core.applied(), core.now);

        assertThat(calls(term)).isEmpty();
        assertThat(calls(term))
                .singleElement()
                .satisfies(deliveryCall -> assertThat(deliveryCall.branches())
                        .extracting(BranchKey::transaction)
                        .containsExactly(old));
    }

    @Test
    void reportsDelayReasonsOnlyForTheNewestPartOfABacklog() {
        backlog("bank-a", 10 * BacklogScan.CHUNK_SIZE);
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuitBreakers.recordFailure(new CallTarget(new ParticipantName("bank-a"), null));
        }
        DeliveryTerm term = term();

        List<DeliveryPlan.Report> reports = new ArrayList<>();
        for (int step = 0; step < 10; step++) {
            reports.addAll(term.next(core.now, core.applied()).reports());
        }

        assertThat(term.size()).isEqualTo(10 * BacklogScan.CHUNK_SIZE);
        assertThat(reports).hasSize(BacklogScan.CHUNK_SIZE);
    }

    @Test
    void abandonedTermReleasesItsCircuitPermits() {
        core.commit(prepared("1", "bank-a"));
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuitBreakers.recordFailure(new CallTarget(new ParticipantName("bank-a"), null));
        }
        core.now += CircuitSettings.DEFAULT.firstWait().toMillis() + 1;
        DeliveryTerm term = term();
        assertThat(calls(term))
                .as("the one call that tries whether the circuit can close")
                .hasSize(1);

        term.abandon();

        assertThat(calls(term())).hasSize(1);
    }

    private DeliveryTerm term() {
        DeliveryPlan plan = new DeliveryPlan(DispatchSettings.DEFAULT, circuitBreakers, new Random(1));
        return new DeliveryTerm(plan, core.applied(), core.now);
    }

    private List<TransactionId> backlog(String participant, int count) {
        List<TransactionId> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(core.commit(prepared("1", participant)));
        }
        return ids;
    }

    private List<DeliveryCall> calls(DeliveryTerm term) {
        return term.next(core.now, core.applied()).calls();
    }

    /** Returns the report of the term's only call, in which every branch is done. */
    private DeliveryPlan.Report report(DeliveryTerm term) {
        DeliveryCall deliveryCall = calls(term).getFirst();
        return term.onCallCompleted(deliveryCall, allDone(deliveryCall), core.now)
                .getFirst();
    }

    private static BranchKey awaited(DeliveryPlan.Report report) {
        return Objects.requireNonNull(report.awaited());
    }

    private void assertRedelivered(DeliveryTerm term) {
        assertThat(calls(term)).as("not at once").isEmpty();
        core.now = term.wakeAt();
        assertThat(calls(term)).hasSize(1);
    }

    private List<Effect> allDelivered() {
        return outstandingIn(core.applied()).stream()
                .<Effect>map(Effect.Deliver::new)
                .toList();
    }

    private List<Effect> delivered(TransactionId id) {
        return outstandingIn(core.applied()).stream()
                .filter(delivery -> delivery.transaction().equals(id))
                .<Effect>map(Effect.Deliver::new)
                .toList();
    }

    /** Acknowledges the branch without notifying the term. */
    private List<Effect> completed(TransactionId id) {
        CoordinatorState before = core.applied();
        return Protocol.apply(before, new Command.Acknowledge(id, new BranchId("1")), new LogTime(core.now))
                .effects();
    }
}
