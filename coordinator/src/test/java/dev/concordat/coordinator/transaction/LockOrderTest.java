package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the grants in crowded random queues with those of {@link ReferenceBlockers}, the rule of level 6. */
@Tag("slow")
class LockOrderTest {

    private static final int SEEDS = Integer.getInteger("locks.seeds", 100);
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void levelSixGrantsExactlyAsTheReleasedVersion() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            TestReplica replica = new TestReplica();
            for (int step = 0; step < 120; step++) {
                LockTable before = replica.state().locks();
                Command command = next(random, step);
                Reply reply = replica.apply(command);
                LockTable expected = reply instanceof Reply.Rejected ? before : granted(changed(before, command));
                assertThat(replica.state().locks().with(before.recent()))
                        .as("seed %d, step %d", seed, step)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void levelSevenGrantsWhateverLevelSixWouldAndEveryOtherWaiterHasAnEdge() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            TestReplica replica = new TestReplica();
            TransactionFixtures.upgrade().forEach(replica::apply);
            for (int step = 0; step < 120; step++) {
                replica.apply(next(random, step));
                LockTable locks = replica.state().locks();
                Set<Long> blocked = LockWaits.of(locks, replica.state().table().unfinished()).stream()
                        .map(LockWait::request)
                        .collect(Collectors.toSet());
                assertThat(granted(locks)).as("seed %d, step %d", seed, step).isSameAs(locks);
                assertThat(blocked).as("seed %d, step %d", seed, step).hasSameSizeAs(locks.waiters());
            }
        }
    }

    private static Command next(Random random, int step) {
        TransactionId id = TransactionFixtures.id(TransactionFixtures.START.millis(), step / 6 + random.nextInt(8));
        List<LockName> names = random.ints(1L + random.nextInt(3), 0, 12)
                .mapToObj(i -> new LockName("n" + i))
                .toList();
        return switch (random.nextInt(10)) {
            case 0, 1 ->
                new Command.DecideAbort(
                        TransactionFixtures.id(TransactionFixtures.START.millis(), step / 6),
                        AbortReason.REQUESTED,
                        null,
                        List.of());
            case 2, 3 -> new Command.Locking(step - 1L - random.nextInt(20), new LockOperation.StopWaiting());
            default ->
                new Command.Locking(
                        step,
                        new LockOperation.AcquireForTransaction(new Command.Begin(id, null, HOUR, null), names, HOUR));
        };
    }

    /** Applies the command without granting anything. */
    private static LockTable changed(LockTable before, Command command) {
        if (command instanceof Command.Locking locking) {
            if (locking.operation() instanceof LockOperation.Acquire acquire) {
                return before.with(new LockWaiter(
                        locking.request(),
                        before.queue().nextArrival(),
                        acquire.holder(),
                        acquire.names(),
                        null,
                        TransactionFixtures.START,
                        TransactionFixtures.START.plus(HOUR)));
            }
            LockWaiter waiter = before.queue().byRequest().get(locking.request());
            return waiter == null ? before : before.without(waiter);
        }
        LockHolder ended = new LockHolder.Transaction(((Command.DecideAbort) command).id());
        return LockTable.of(
                before.locks().stream()
                        .filter(lock -> !lock.holder().equals(ended))
                        .toList(),
                before.waiters().stream()
                        .filter(waiter -> !waiter.holder().equals(ended))
                        .toList(),
                before.counters(),
                before.recent());
    }

    /** Grants the first waiter without blockers, and starts over. */
    private static LockTable granted(LockTable before) {
        ReferenceBlockers blockers = new ReferenceBlockers(before);
        for (LockWaiter waiter : before.waiters()) {
            if (blockers.of(waiter).isEmpty()) {
                LockTable table = before.without(waiter);
                for (LockName name : waiter.names()) {
                    if (table.find(name) == null) {
                        LockCounters counters = table.counters().next(LogTime.ZERO);
                        table = table.with(counters)
                                .with(new Lock(
                                        name, waiter.holder(), counters.lastToken(), TransactionFixtures.START, null));
                    }
                }
                return granted(table);
            }
        }
        return before;
    }
}
