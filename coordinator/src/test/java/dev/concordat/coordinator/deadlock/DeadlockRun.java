package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.deadlock.ContendingTransaction.RowLock;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LockTable;
import dev.concordat.coordinator.transaction.LockWaiter;
import dev.concordat.coordinator.transaction.Oracle;
import dev.concordat.coordinator.transaction.PropertyViolation;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.WaitsRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run of transactions of two clusters that contend for rows and transaction locks, against the production detector and
 * state machine. Reports and responses are lost, delayed and duplicated, and leaders change. Statements also time out, so that the
 * reports show cycles that never existed. The faults then stop, and every transaction must end.
 */
final class DeadlockRun {

    private static final long TICK = 50;
    private static final long FAULTS_END = 8_000;
    private static final long LONGEST_DELAY = 1_500;
    private static final long END = 60_000;
    private static final Duration NEVER = Duration.ofMinutes(10);

    private final SplittableRandom random;
    private final @Nullable DeadlockMutant mutant;

    /** Whether reports contain invented waits. Only atomicity and progress are promised then. */
    private final boolean wrongEdges;

    private final DeadlockChecks checks = new DeadlockChecks();
    private final List<SimulatedDatabase> databases;
    private final List<ContendingTransaction> running = new ArrayList<>();
    private final TreeMap<Long, List<Runnable>> messages = new TreeMap<>();
    private final SimulatedLeader leader;
    private long now;
    private int numbers;

    private DeadlockRun(long seed, @Nullable DeadlockMutant mutant) {
        this.random = new SplittableRandom(seed);
        this.mutant = mutant;
        this.wrongEdges = seed % 4 == 3;
        this.databases = IntStream.range(0, 2)
                .mapToObj(number -> new SimulatedDatabase(number, mutant))
                .toList();
        this.leader = new SimulatedLeader(() -> now, mutant, () -> isFault(8), this::chosen);
    }

    /** Runs one seed and returns the number of checked victims. Throws {@link PropertyViolation} if a rule is broken. */
    static int run(long seed, @Nullable DeadlockMutant mutant) {
        DeadlockRun run = new DeadlockRun(seed, mutant);
        while (run.now < FAULTS_END || !run.running.isEmpty()) {
            Oracle.require(run.now < END, "L9: a transaction does not end");
            run.tick();
        }
        return run.checks.victims();
    }

    private void tick() {
        now += TICK;
        if (running.size() < 5 && isFault(4)) {
            TransactionId id = TransactionId.of(SimulatedLeader.START + now, new byte[TransactionId.RANDOM_BYTES]);
            running.add(new ContendingTransaction(id, random.nextInt(4) == 0, random.nextInt(2, 5), now));
        }
        if (isFault(80)) {
            leader.elect(random.nextLong(600));
        }
        List.copyOf(running).forEach(this::advance);
        checks.observe(waits(), now, FAULTS_END + LONGEST_DELAY);
        if (now % 100 == 0) {
            databases.forEach(database -> database.observe(now).ifPresent(report -> send(database, report)));
        }
        while (!messages.isEmpty() && messages.firstKey() <= now) {
            messages.pollFirstEntry().getValue().forEach(Runnable::run);
        }
        if (now % 200 == 0) {
            leader.search();
        }
    }

    private boolean isFault(int oneIn) {
        return now < FAULTS_END && random.nextInt(oneIn) == 0;
    }

    private void advance(ContendingTransaction contender) {
        RowLock blocked = contender.blocked;
        if (blocked != null) {
            blocked.granted = database(blocked).holder(blocked).equals(blocked);
            if (blocked.granted) {
                contender.blocked = null;
                contender.claims.add(blocked);
                contender.due = now + random.nextLong(400);
            } else if (now >= blocked.timeout) {
                stopWaiting(blocked);
            }
        } else if (now >= contender.due && leader.exists()) {
            work(contender);
        }
        finishBranches(contender);
    }

    private void work(ContendingTransaction contender) {
        if (contender.locking != null) {
            Command.Locking request = contender.locking;
            if (!leader.state(false).locks().isWaiting(request.request())) {
                contender.locking = null;
                contender.failed = decision(contender) != null;
            }
        } else if (contender.failed || contender.steps == 0) {
            decide(contender);
        } else {
            contender.steps--;
            acquire(contender);
        }
    }

    private void acquire(ContendingTransaction contender) {
        if (!contender.foreign && random.nextInt(4) == 0) {
            Command.Locking request = new Command.Locking(
                    ++numbers,
                    new LockOperation.AcquireForTransaction(
                            new Command.Begin(contender.id, null, NEVER, null),
                            List.of(new LockName("lock-" + random.nextInt(2))),
                            NEVER));
            contender.locking = request;
            leader.apply(false, request);
            return;
        }
        long timeout = random.nextInt(3) == 0 ? now + random.nextLong(300, 900) : Long.MAX_VALUE;
        RowLock rowLock = new RowLock(
                contender,
                random.nextInt(databases.size()),
                random.nextInt(SimulatedDatabase.ROWS),
                ++numbers,
                random.nextInt(3) == 0,
                now,
                timeout);
        if (contender.claims.stream().noneMatch(own -> own.database == rowLock.database && own.row == rowLock.row)) {
            database(rowLock).add(rowLock);
            contender.blocked = rowLock;
        }
    }

    private void stopWaiting(RowLock rowLock) {
        database(rowLock).remove(rowLock);
        rowLock.owner.blocked = null;
    }

    private void decide(ContendingTransaction contender) {
        if (contender.result == null) {
            List<BranchSpec> branches =
                    contender.claims.stream().map(RowLock::spec).toList();
            leader.apply(
                    contender.foreign,
                    contender.failed || branches.isEmpty()
                            ? new Command.DecideAbort(contender.id, AbortReason.REQUESTED, null, branches)
                            : new Command.DecideCommit(contender.id, branches));
            contender.result = Objects.requireNonNull(decision(contender));
        }
    }

    /** Delivers the decision after a random time. An open local transaction ends only after its owner's work. */
    private void finishBranches(ContendingTransaction contender) {
        Decision decision = decision(contender);
        if (decision == null || !leader.exists() || random.nextInt(3) > 0) {
            return;
        }
        for (RowLock rowLock : contender.claims) {
            if (!rowLock.open || contender.result != null) {
                finish(rowLock, decision);
                leader.apply(
                        contender.foreign,
                        new Command.Acknowledge(contender.id, rowLock.spec().branch()));
            }
        }
        if (contender.result != null) {
            Oracle.require(
                    contender.claims.stream().allMatch(rowLock -> rowLock.outcome == contender.result),
                    "S1: a branch contradicts the decision that the initiator received");
            running.remove(contender);
        }
    }

    private void finish(RowLock rowLock, Decision outcome) {
        if (rowLock.outcome == null) {
            rowLock.outcome = outcome;
            database(rowLock).remove(rowLock);
        }
    }

    private @Nullable Decision decision(ContendingTransaction contender) {
        return leader.state(contender.foreign).table().find(contender.id) instanceof Decided decided
                ? decided.decision()
                : null;
    }

    private SimulatedDatabase database(RowLock rowLock) {
        return databases.get(rowLock.database);
    }

    private Map<TransactionId, Set<TransactionId>> waits() {
        Map<TransactionId, Set<TransactionId>> waits = new TreeMap<>();
        for (ContendingTransaction contender : running) {
            RowLock blocked = contender.blocked;
            if (blocked != null && !database(blocked).holder(blocked).equals(blocked)) {
                waits.put(contender.id, Set.of(database(blocked).holder(blocked).owner.id));
            }
        }
        LockTable locks = leader.state(false).locks();
        for (LockWaiter waiter : locks.waiters()) {
            Lock lock = Objects.requireNonNull(locks.find(waiter.names().getFirst()));
            waits.put(
                    ((LockHolder.Transaction) waiter.holder()).id(),
                    Set.of(((LockHolder.Transaction) lock.holder()).id()));
        }
        return waits;
    }

    private void send(SimulatedDatabase database, SimulatedDatabase.Report report) {
        WaitsRequest request = wrongEdges && now < FAULTS_END ? withWrongEdges(report.request()) : report.request();
        transmit(() -> {
            Optional<DeadlockDetector.Findings> response = leader.report(request);
            leader.remembered().forEach(deadlock -> checkVictim(new TransactionId(deadlock.victim())));
            response.ifPresent(
                    found -> transmit(() -> database.receive(report, found).forEach(this::cancel)));
        });
    }

    /** Adds that each holder waits for its waiter. */
    private static WaitsRequest withWrongEdges(WaitsRequest report) {
        Stream<WaitsRequest.Wait> reversed = report.waits().stream()
                .filter(wait -> wait.holder().transaction() != null)
                .map(wait -> new WaitsRequest.Wait(
                        Objects.requireNonNull(wait.holder().transaction()),
                        null,
                        "reversed " + wait.id(),
                        new WaitsRequest.Holder(wait.transaction(), null, null, null, null),
                        null,
                        null));
        return new WaitsRequest(
                report.participant(),
                report.instance(),
                Stream.concat(report.waits().stream(), reversed).toList(),
                report.holds(),
                report.after());
    }

    private void transmit(Runnable delivery) {
        int copies = isFault(12) ? 0 : isFault(4) ? 3 : 1;
        for (int copy = 0; copy < copies; copy++) {
            long delay = copy > 0 || isFault(12) ? random.nextLong(LONGEST_DELAY) : random.nextLong(TICK);
            messages.computeIfAbsent(now + delay, at -> new ArrayList<>()).add(delivery);
        }
    }

    private void cancel(RowLock statement) {
        if (statement.equals(statement.owner.blocked)) {
            stopWaiting(statement);
            statement.owner.failed = true;
        }
        if (mutant == DeadlockMutant.ROLLS_BACK_WITHOUT_A_DECISION) {
            statement.owner.claims.forEach(rowLock -> finish(rowLock, Decision.ABORT));
        }
    }

    private void chosen(TransactionId victim) {
        Oracle.require(
                wrongEdges || running.stream().noneMatch(contender -> contender.foreign && contender.id.equals(victim)),
                "S2: the default cluster decides a transaction of another");
        checkVictim(victim);
    }

    private void checkVictim(TransactionId victim) {
        if (!wrongEdges) {
            checks.chosen(victim, id -> leader.state(false).table().find(id) instanceof Decided);
        }
    }
}
