package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the deliveries to a participant whose only instance was killed, and is replaced while its lease is valid. */
@ParameterizedClass
@ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
class RestartedCalleeTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final String DEAD = "http://localhost:1";
    private static final String RESTARTED = "http://localhost:2";
    private static final CallResult REFUSED = new CallResult.NotReached("connection refused");

    private final FakeCore core = new FakeCore();
    private final CircuitBreakers circuits =
            new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(core.now));
    private final DeliveryPlan plan;

    RestartedCalleeTest(long seed) {
        plan = new DeliveryPlan(DispatchSettings.DEFAULT, circuits, new Random(seed));
        core.register("bank", "dead", DEAD);
    }

    @Test
    void waitingCommitsGoToTheNewInstance() {
        failUntilOpen();

        start("new", RESTARTED);

        assertThat(calls()).extracting(DeliveryCall::address).containsExactly(RESTARTED);
    }

    @Test
    void newCommitDoesNotWaitForAProbeOfTheDeadInstance() {
        failUntilOpen();
        core.now += CircuitSettings.DEFAULT.firstWait().toMillis() + 1;
        DeliveryCall probe = calls().getFirst();

        start("new", RESTARTED);

        assertDeliveredImmediately("new", RESTARTED);
        plan.onCallCompleted(probe, REFUSED, core.now);
        assertDeliveredImmediately("new", RESTARTED);
    }

    @Test
    void commitThatIsProbingTheDeadInstanceDoesNotKeepItsBackOff() {
        failUntilOpen();
        core.now += CircuitSettings.DEFAULT.firstWait().toMillis() + 1;
        DeliveryCall probe = calls().getFirst();

        start("new", RESTARTED);
        plan.onCallCompleted(probe, REFUSED, core.now);
        core.now += DispatchSettings.DEFAULT.firstBackOff().toMillis();

        assertThat(calls()).extracting(DeliveryCall::address).containsExactly(RESTARTED);
    }

    @Test
    void newCommitDoesNotWaitForACircuitThatVotesOpened() {
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuits.recordFailure(new CallTarget(BANK, null));
        }

        start("new", RESTARTED);

        assertDeliveredImmediately("new", RESTARTED);
    }

    @Test
    void addressThatFailedIsUsedAgainWhenAnInstanceStartsThere() {
        core.register("bank", "also-dead", RESTARTED);
        failUntilOpen();

        start("new", RESTARTED);

        assertThat(calls()).extracting(DeliveryCall::address).containsExactly(RESTARTED);
        assertDeliveredImmediately("new", RESTARTED);
    }

    private void failUntilOpen() {
        commitPreparedBy("dead");
        while (circuits.stateOf(BANK) != CircuitState.OPEN) {
            core.now = Math.max(core.now, plan.wakeAt());
            calls().forEach(call -> plan.onCallCompleted(call, REFUSED, core.now));
        }
    }

    private void start(String instance, String address) {
        core.register("bank", instance, address);
        plan.onInstanceUp(BANK, address, core.now);
    }

    private void assertDeliveredImmediately(String instance, String address) {
        TransactionId id = commitPreparedBy(instance);
        assertThat(calls())
                .filteredOn(call -> call.branches().stream()
                        .anyMatch(key -> key.transaction().equals(id)))
                .extracting(DeliveryCall::address)
                .containsExactly(address);
    }

    private TransactionId commitPreparedBy(String instance) {
        TransactionId id = core.commit(FakeCore.held("1", "bank", instance, Vote.PREPARED));
        assertThat(core.applied().table().find(id))
                .isInstanceOfSatisfying(
                        Undelivered.class,
                        open -> open.deliveries().forEach(delivery -> plan.deliver(delivery, core.now)));
        return id;
    }

    private List<DeliveryCall> calls() {
        return plan.next(core.now, core.applied()).calls();
    }
}
