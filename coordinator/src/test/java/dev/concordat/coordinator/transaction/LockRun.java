package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One seeded run of transactions and timed holders that contend for four locks. Commands are duplicated, clocks jump,
 * snapshots are taken, and half of the runs restore a backup or raise the feature level.
 * At the end every lock must be free.
 */
final class LockRun {

    private static final int STEPS = 200;
    private static final Duration LIFETIME = Duration.ofSeconds(20);

    private final StateMachineVariant core;
    private final SplittableRandom random;
    private final LockChecks checks = new LockChecks();
    private final List<Command> sent = new ArrayList<>();
    private final List<TransactionId> transactions = new ArrayList<>();
    private CoordinatorState state = CoordinatorState.empty();
    private long wall = TransactionFixtures.START.millis();

    private LockRun(StateMachineVariant core, long seed) {
        this.core = core;
        this.random = new SplittableRandom(seed);
    }

    /** Runs one seed, and throws {@link PropertyViolation} if a rule is broken. */
    static void run(StateMachineVariant core, long seed) {
        new LockRun(core, seed).run();
    }

    private void run() {
        apply(new Command.AdoptPolicy(new Policy(LIFETIME, LIFETIME)));
        int backupAt = random.nextInt(STEPS);
        int upgradeAt = random.nextInt(2 * STEPS);
        CoordinatorState backup = state;
        for (int step = 0; step < STEPS; step++) {
            wall += random.nextInt(40) == 0 ? random.nextLong(-5_000, 15_000) : random.nextLong(200);
            if (step == upgradeAt) {
                TransactionFixtures.upgrade().forEach(this::apply);
            }
            backup = step == backupAt ? state : backup;
            if (step == backupAt + STEPS / 4 && random.nextBoolean()) {
                restore(backup);
            }
            apply(random.nextInt(8) == 0 ? sent.get(random.nextInt(sent.size())) : next());
            if (step % 20 == 0) {
                Oracle.require(core.restarted(state).equals(state), "S18: a snapshot does not restore the locks");
            }
        }
        drain();
    }

    private void restore(CoordinatorState backup) {
        wall = Math.max(wall, state.now().millis()) + 1_000;
        checks.restored(backup, new LogTime(wall));
        state = core.restored(backup, new LogTime(wall));
        // No entry of the lost cluster reaches the new one.
        sent.removeIf(Command.Locking.class::isInstance);
    }

    private Command next() {
        LockHolder.Timed holder = new LockHolder.Timed("h" + random.nextInt(3), Header.ANONYMOUS);
        LockName name = name();
        Lock lock = state.locks().find(name);
        long token = lock == null ? 1 : lock.token() - random.nextInt(2);
        return switch (random.nextInt(14)) {
            case 0, 1, 2 ->
                locking(new LockOperation.AcquireForTransaction(
                        new Command.Begin(transaction(), null, upTo(8_000), null),
                        random.nextBoolean() ? List.of(name) : List.of(name, name()),
                        maxWait()));
            case 3, 4 -> locking(new LockOperation.AcquireTimed(name, holder, upTo(3_000), maxWait()));
            case 5 -> locking(new LockOperation.Renew(name, holder, token, upTo(3_000)));
            case 6 -> locking(new LockOperation.Release(name, token, Header.ANONYMOUS, null));
            case 7 ->
                new Command.Locking(
                        state.locks().waitersFor(name).stream()
                                .mapToLong(LockWaiter::request)
                                .findFirst()
                                .orElse(0),
                        new LockOperation.StopWaiting());
            case 8 -> new Command.DecideCommit(transaction(), List.of(TransactionFixtures.prepared("1")));
            case 9 ->
                new Command.DecideAbort(
                        transaction(), AbortReason.DEADLOCK, null, List.of(TransactionFixtures.prepared("1")));
            case 10 -> new Command.AbortIfExpired(transaction());
            default -> new Command.Acknowledge(transaction(), new BranchId("1"));
        };
    }

    private Command locking(LockOperation operation) {
        return new Command.Locking(random.nextLong(), operation);
    }

    /** Returns one of the latest transactions, or a new one. */
    private TransactionId transaction() {
        if (transactions.isEmpty() || random.nextInt(5) == 0) {
            transactions.add(TransactionFixtures.id(wall, transactions.size()));
        }
        return transactions.get(Math.max(0, transactions.size() - 1 - random.nextInt(4)));
    }

    private LockName name() {
        return new LockName("lock-" + random.nextInt(4));
    }

    private Duration maxWait() {
        return random.nextInt(4) == 0 ? Duration.ZERO : upTo(5_000);
    }

    private Duration upTo(int millis) {
        return Duration.ofMillis(1L + random.nextInt(millis));
    }

    private void apply(Command command) {
        Transition step = core.apply(state, command, new LogTime(wall));
        checks.check(state, command, step);
        sent.add(command);
        state = step.state();
    }

    private void drain() {
        wall = state.now().plus(LIFETIME).millis();
        for (TransactionId id : transactions) {
            apply(new Command.AbortIfExpired(id));
            apply(new Command.Acknowledge(id, new BranchId("1")));
        }
        Oracle.require(state.locks().isIdle() && state.locks().waiters().isEmpty(), "L6: a lock or a waiter remains");
    }
}
