package dev.concordat.coordinator.history;

import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Policy;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** An in-memory log whose time the test controls. To its observers it is the log of one node. */
final class ManualClockLog {

    static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

    static final TraceParent TRACE = TraceParent.parse("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");

    private final Replica replica;
    private final Random random = new Random(17);
    private long index;
    private LogTime now = new LogTime(START.toEpochMilli());

    ManualClockLog(LogObserver... observers) {
        replica = new Replica("n1", 1, List.of(observers));
    }

    ManualClockLog retaining(Duration retention) {
        apply(new Command.AdoptPolicy(new Policy(retention, retention)));
        return this;
    }

    void raiseLevel(int level) {
        apply(new Command.AnnounceNode(new ClusterNode("n1", "http://127.0.0.1:8700", level, "test")));
        apply(new Command.RaiseLevel(level, List.of("n1")));
    }

    void lead() {
        replica.notifyLeaderReady(1);
    }

    void stopLeading() {
        replica.notifyNotLeader();
    }

    void takeSnapshot() {
        replica.beforeSnapshot();
    }

    ManualClockLog advance(Duration time) {
        now = now.plus(time);
        apply(new Command.AdvanceTime());
        return this;
    }

    CoordinatorState state() {
        return replica.applied().state();
    }

    TransactionId newId() {
        byte[] bits = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bits);
        return TransactionId.of(now.millis(), bits);
    }

    /** Decides to commit, which finishes the transaction because no branch has anything to commit. */
    TransactionId commit(String... participants) {
        return commit(newId(), participants);
    }

    TransactionId commit(TransactionId id, String... participants) {
        apply(new Command.DecideCommit(id, branches(Vote.READ_ONLY, participants), null, null, TRACE));
        return id;
    }

    TransactionId commitNamed(String name, String... participants) {
        TransactionId id = newId();
        apply(new Command.Begin(id, name, Duration.ofMinutes(1), null));
        return commit(id, participants);
    }

    /** Decides to abort. Prepared branches keep the transaction unfinished. */
    TransactionId abort(Vote vote, String... participants) {
        TransactionId id = newId();
        apply(new Command.DecideAbort(id, AbortReason.REQUESTED, "by a test", branches(vote, participants)));
        return id;
    }

    void acknowledge(TransactionId id) {
        apply(new Command.Acknowledge(id, new BranchId("1")));
    }

    Finished finished(TransactionId id) {
        return (Finished) Objects.requireNonNull(state().table().find(id));
    }

    private static List<BranchSpec> branches(Vote vote, String... participants) {
        return java.util.stream.IntStream.range(0, participants.length)
                .mapToObj(i -> new BranchSpec(
                        new BranchId(String.valueOf(i + 1)), new ParticipantName(participants[i]), null, vote))
                .toList();
    }

    void apply(Command command) {
        replica.apply(++index, new LogEntry("n1", 2, index, state().nodes().level(), now, List.of(command)));
    }
}
