package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The formats of feature levels 6 and 7. Like all golden files, these are never edited. */
class LockGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final LockName ACCOUNT = new LockName("account:7");
    private static final LockName JOB = new LockName("job/ü");
    private static final LockHolder.Timed FIRST = new LockHolder.Timed("first", "shop");

    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            11,
            6,
            new LogTime(MILLIS),
            List.of(
                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 6, "1")),
                    new Command.RaiseLevel(6, List.of("n1")),
                    new Command.Locking(-1, forTransaction(1, List.of(ACCOUNT))),
                    new Command.Locking(2, new LockOperation.AcquireTimed(JOB, FIRST, MINUTE, Duration.ZERO)),
                    new Command.Locking(3, forTransaction(2, List.of(ACCOUNT, JOB))),
                    new Command.Locking(
                            4, new LockOperation.AcquireTimed(JOB, new LockHolder.Timed("second", ""), MINUTE, MINUTE)),
                    new Command.Locking(5, new LockOperation.Renew(JOB, FIRST, 2, MINUTE.multipliedBy(2))),
                    new Command.Locking(6, new LockOperation.Release(JOB, 1, "alice", "alice")),
                    new Command.Locking(7, new LockOperation.StopWaiting()),
                    new Command.DecideAbort(Samples.id(MILLIS, 3), AbortReason.DEADLOCK, "a cycle", List.of())));

    private static LockOperation forTransaction(int number, List<LockName> names) {
        return new LockOperation.AcquireForTransaction(
                new Command.Begin(Samples.id(MILLIS, number), "order", MINUTE, "shop"), names, MINUTE);
    }

    @Test
    void readsAndWritesAnEntryWithEveryLockOperation() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level6-locks.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshotWithHoldersAndWaiters() throws IOException {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);
        byte[] golden = GoldenFilesTest.golden("snapshot-level6-locks.hex");

        assertThat(state.locks().locks()).hasSize(2);
        assertThat(state.locks().waiters()).hasSize(2);
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(state);
        assertThat(written.toByteArray()).isEqualTo(golden);
    }

    @Test
    void readsAndWritesALevelSevenSnapshotWithAnAbortThatHoldsALock() throws IOException {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : List.of(
                new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 7, "1")),
                new Command.RaiseLevel(7, List.of("n1")),
                new Command.Locking(1, forTransaction(1, List.of(ACCOUNT))),
                new Command.DecideAbort(
                        Samples.id(MILLIS, 1),
                        AbortReason.REQUESTED,
                        null,
                        List.of(new BranchSpec(
                                new BranchId("1"), new ParticipantName("bank"), null, Vote.PREPARED))))) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);

        byte[] golden = GoldenFilesTest.golden("snapshot-level7-locks.hex");

        assertThat(state.table().presumedAborts()).isEmpty();
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(state);
        assertThat(written.toByteArray()).isEqualTo(golden);
    }
}
