package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.DeliveryPlanTest.allDone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which of two instances receives a commit. The seeds let the rotation begin at each. */
@ParameterizedClass
@ValueSource(longs = {1, 2, 3, 4})
class CommitAtPreparerTest {

    private static final String A = "http://localhost:1";
    private static final String B = "http://localhost:2";
    private static final long FIRST_BACK_OFF =
            DispatchSettings.DEFAULT.firstBackOff().toMillis();

    private final FakeCore core = new FakeCore();
    private final DeliveryPlan plan;

    CommitAtPreparerTest(long seed) {
        CircuitBreakers circuits = new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(core.now));
        plan = new DeliveryPlan(DispatchSettings.DEFAULT, circuits, new Random(seed));
        core.register("bank", "a", A);
        core.register("bank", "b", B);
    }

    private void commitPreparedBy(String... instances) {
        for (String instance : instances) {
            deliver(core.commit(FakeCore.held("1", "bank", instance, Vote.PREPARED)));
        }
    }

    private void deliver(TransactionId id) {
        assertThat(core.applied().table().find(id))
                .isInstanceOfSatisfying(
                        Undelivered.class,
                        open -> open.deliveries().forEach(delivery -> plan.deliver(delivery, core.now)));
    }

    private List<DeliveryCall> callsAfter(long millis) {
        core.now += millis;
        return plan.next(core.now, core.applied()).calls();
    }

    private DeliveryCall onlyCallAfter(long millis, String address, int branches) {
        List<DeliveryCall> calls = callsAfter(millis);
        assertThat(calls)
                .extracting(DeliveryCall::address, call -> call.deliveries().size())
                .containsExactly(tuple(address, branches));
        return calls.getFirst();
    }

    private void finish(DeliveryCall call, CallResult result) {
        for (DeliveryPlan.Report report : plan.onCallCompleted(call, result, core.now)) {
            core.apply(report.command());
            if (report.awaited() != null) {
                plan.onRecorded(report.awaited(), core.now);
            }
        }
    }

    @Test
    void everyCommitGoesToTheInstanceThatPrepared() {
        for (int i = 0; i < 4; i++) {
            commitPreparedBy("b");
            DeliveryCall call = onlyCallAfter(0, B, 1);
            finish(call, allDone(call));
        }
        assertThat(plan.size()).isZero();
    }

    @Test
    void batchIsSplitAmongTheInstancesWithoutADelay() {
        commitPreparedBy("a", "b", "b", "a", "b", "b");

        assertThat(callsAfter(0))
                .extracting(DeliveryCall::address, call -> call.deliveries().size())
                .containsExactly(tuple(A, 2), tuple(B, 4));

        commitPreparedBy("a");
        assertThat(callsAfter(0)).as("the next batch lingers").isEmpty();
    }

    @Test
    void branchThatNamesNoInstanceJoinsAnyCall() {
        commitPreparedBy("b");
        deliver(core.commit(FakeCore.prepared("1", "bank")));

        onlyCallAfter(0, B, 2);
    }

    @Test
    void anotherInstanceCommitsImmediatelyIfThePreparerHasNoLease() {
        core.now += 60_000;
        core.register("bank", "a", A);
        commitPreparedBy("b", "deregistered");

        onlyCallAfter(0, A, 2);
    }

    @Test
    void anotherInstanceCommitsAfterOneAttemptAtADeadPreparer() {
        commitPreparedBy("b");

        finish(onlyCallAfter(0, B, 1), new CallResult.NotReached("connection refused"));

        onlyCallAfter(FIRST_BACK_OFF, A, 1);
    }

    @Test
    void instancesTakeTurnsAfterOneAttemptAtAPreparerThatFails() {
        commitPreparedBy("b");

        finish(onlyCallAfter(0, B, 1), new CallResult.Unusable("status 500"));
        finish(onlyCallAfter(FIRST_BACK_OFF, A, 1), new CallResult.Unusable("status 500"));

        onlyCallAfter(2 * FIRST_BACK_OFF, B, 1);
    }

    @Test
    void frozenPreparerDelaysItsCommitsByOneCallAtMost() {
        List<DeliveryCall> frozen = new ArrayList<>();
        for (int i = 0; i < DispatchSettings.DEFAULT.maxConcurrentCalls(); i++) {
            commitPreparedBy("b");
            frozen.add(onlyCallAfter(0, B, 1));
        }
        commitPreparedBy("b", "a");
        assertThat(callsAfter(5_000)).isEmpty();

        finish(frozen.getFirst(), new CallResult.NoResponse("timed out"));

        onlyCallAfter(0, A, 2);
    }

    @Test
    void commitsOfOtherInstancesPassACallToAFrozenOne() {
        commitPreparedBy("b");
        onlyCallAfter(0, B, 1);

        for (int i = 0; i < 4; i++) {
            commitPreparedBy("a");
            DeliveryCall call = onlyCallAfter(0, A, 1);
            finish(call, allDone(call));
        }
    }
}
