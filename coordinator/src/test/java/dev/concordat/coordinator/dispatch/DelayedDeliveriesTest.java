package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.FinishesHeader;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the delay together with the plan that receives the deliveries. */
class DelayedDeliveriesTest {

    private static final long DELAY = FinishesHeader.MAX_DELAY.toMillis();
    private static final String FINISHER = "http://localhost:2";
    private static final List<BranchSpec> OWN = List.of(FakeCore.prepared("1", "bank"), FakeCore.prepared("2", "bank"));

    private final FakeCore core = new FakeCore();
    private final DelayedDeliveries delayed = new DelayedDeliveries();
    private final DeliveryTerm term = newTerm();

    @BeforeEach
    void registerTwoInstances() {
        core.register("bank", "a", "http://localhost:1");
        core.register("bank", "b", FINISHER);
    }

    private DeliveryTerm newTerm() {
        CircuitBreakers circuits = new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(core.now));
        return new DeliveryTerm(
                new DeliveryPlan(DispatchSettings.DEFAULT, circuits, new Random(1)), core.applied(), core.now);
    }

    private TransactionId announce(String finisher) {
        TransactionId id = core.id();
        delayed.announce(id, finisher);
        return id;
    }

    private TransactionId commit(TransactionId id) {
        apply(new Command.DecideCommit(id, OWN));
        return id;
    }

    private void apply(Command command) {
        List<Effect> effects =
                Protocol.apply(core.applied(), command, new LogTime(core.now)).effects();
        core.apply(command);
        term.onApplied(delayed.hold(effects, core.applied(), core.now), core.now);
    }

    private List<DeliveryCall> callsAfter(long millis) {
        core.now += millis;
        term.onApplied(delayed.takeDue(core.now), core.now);
        return term.next(core.now, core.applied()).calls();
    }

    @Test
    void sendsOneOrderToTheFinisherWhenTheOldestCommitIsDue() {
        commit(announce("b"));
        assertThat(callsAfter(DELAY - 1)).isEmpty();
        commit(announce("b"));

        assertThat(callsAfter(1)).singleElement().satisfies(call -> {
            assertThat(call.address()).isEqualTo(FINISHER);
            assertThat(call.deliveries()).hasSize(4);
        });
    }

    @Test
    void anotherInstanceCommitsIfTheFinisherHasDied() {
        commit(announce("b"));
        DeliveryCall call = callsAfter(DELAY).getFirst();

        term.onCallCompleted(call, new CallResult.NotReached("gone"), core.now);

        assertThat(callsAfter(0)).extracting(DeliveryCall::address).containsExactly("http://localhost:1");
    }

    @Test
    void newLeaderDeliversImmediately() {
        commit(announce("b"));

        assertThat(newTerm().next(core.now, core.applied()).calls()).hasSize(1);
    }

    @Test
    void waitingRequestEndsTheDelayAndWakesTheDispatcher() {
        TransactionId id = commit(announce("b"));
        AtomicInteger wakeUps = new AtomicInteger();
        delayed.setListener(wakeUps::incrementAndGet);
        delayed.release(core.id());
        assertThat(callsAfter(0)).isEmpty();

        delayed.release(id);

        assertThat(wakeUps).hasValue(1);
        assertThat(callsAfter(0)).hasSize(1);
    }

    @Test
    void releasingAllCoversCommitsInFlight() {
        commit(announce("b"));
        TransactionId inFlight = announce("b");

        delayed.releaseAll();

        assertThat(callsAfter(0)).hasSize(1);
        commit(inFlight);
        assertThat(callsAfter(0)).hasSize(1);
    }

    @Test
    void unknownFinisherDelaysNothing() {
        commit(announce("c"));

        assertThat(callsAfter(0)).hasSize(1);
    }

    @Test
    void lockHolderIsNotDelayed() {
        TransactionId id = announce("b");
        apply(new Command.Locking(
                1,
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(id, null, Duration.ofMinutes(1), null),
                        List.of(new LockName("account")),
                        Duration.ZERO)));

        commit(id);

        assertThat(callsAfter(0)).hasSize(1);
    }

    @Test
    void abortIsNotDelayed() {
        apply(new Command.DecideAbort(announce("b"), AbortReason.REQUESTED, null, OWN));

        assertThat(callsAfter(0)).hasSize(1);
    }
}
