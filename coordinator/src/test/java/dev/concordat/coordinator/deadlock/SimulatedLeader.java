package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LockTable;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.WaitsRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The logs of two clusters and the production detector of the default cluster's leader, in simulated time. */
final class SimulatedLeader {

    static final long START = 1_750_000_000_000L;

    private final LongSupplier now;
    private final @Nullable DeadlockMutant mutant;
    private final BooleanSupplier losesReply;
    private final Consumer<TransactionId> onAbort;
    private final CoordinatorState initial;
    private CoordinatorState home = CoordinatorState.empty();
    private CoordinatorState other = CoordinatorState.empty();
    private DeadlockDetector detector;
    private int term;
    private long electedAt;

    /** The failure of a write whose outcome is unknown. */
    private static final class ReplyLost extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** {@code onAbort} receives each victim before its abort is applied. */
    SimulatedLeader(
            LongSupplier now,
            @Nullable DeadlockMutant mutant,
            BooleanSupplier losesReply,
            Consumer<TransactionId> onAbort) {
        this.now = now;
        this.mutant = mutant;
        this.losesReply = losesReply;
        this.onAbort = onAbort;
        int level = FeatureLevels.supported();
        apply(false, new Command.AnnounceNode(new ClusterNode("n1", "http://n1", level, "test")));
        apply(false, new Command.RaiseLevel(level, List.of("n1")));
        this.initial = home;
        this.detector = newDetector();
    }

    private DeadlockDetector newDetector() {
        return new DeadlockDetector(
                this::visible,
                this::write,
                () -> true,
                () -> Instant.ofEpochMilli(START + now.getAsLong()),
                () -> TimeUnit.MILLISECONDS.toNanos(now.getAsLong()),
                "term" + ++term,
                false);
    }

    private CoordinatorState visible() {
        if (mutant == DeadlockMutant.OMITS_TRANSACTION_LOCKS) {
            return home.withLocks(LockTable.UNUSED);
        }
        return mutant == DeadlockMutant.KEEPS_DECIDED_TRANSACTIONS ? initial.withLocks(home.locks()) : home;
    }

    private Reply write(Command command) {
        onAbort.accept(((Command.DecideAbort) command).id());
        Reply reply = apply(false, command);
        if (losesReply.getAsBoolean()) {
            throw new ReplyLost();
        }
        return reply;
    }

    Reply apply(boolean foreign, Command command) {
        Transition step = Protocol.apply(state(foreign), command, new LogTime(START + now.getAsLong()));
        if (foreign) {
            other = step.state();
        } else {
            home = step.state();
        }
        return step.reply();
    }

    CoordinatorState state(boolean foreign) {
        return foreign ? other : home;
    }

    /** Replaces the leader by one that has only the log, after a time without any. */
    void elect(long millis) {
        detector = newDetector();
        electedAt = now.getAsLong() + millis;
    }

    boolean exists() {
        return now.getAsLong() >= electedAt;
    }

    /** Returns the response to a report; empty if the request failed. */
    Optional<DeadlockDetector.Findings> report(WaitsRequest report) {
        if (!exists()) {
            return Optional.empty();
        }
        try {
            DeadlockDetector.Findings found = detector.report(
                    mutant == DeadlockMutant.CONFIRMS_ON_FIRST_REPORT
                            ? new WaitsRequest(
                                    report.participant(),
                                    report.instance(),
                                    report.waits(),
                                    report.holds(),
                                    "term" + term + ":" + Integer.MAX_VALUE)
                            : report);
            return Optional.of(
                    mutant == DeadlockMutant.FORGETS_VICTIMS_AT_AN_ELECTION
                            ? new DeadlockDetector.Findings(
                                    found.deadlocks().stream()
                                            .filter(remembered()::contains)
                                            .toList(),
                                    found.receipt())
                            : found);
        } catch (ReplyLost e) {
            return Optional.empty();
        }
    }

    /** Returns the deadlocks that the current leader knows to have broken. */
    List<DeadlockView> remembered() {
        return detector.recent().deadlocks();
    }

    /** Runs the periodic search. */
    void search() {
        try {
            if (exists()) {
                detector.detect();
            }
        } catch (ReplyLost e) {
            // The next search follows anyway.
        }
    }
}
