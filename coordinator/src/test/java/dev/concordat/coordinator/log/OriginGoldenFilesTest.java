package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.Origin;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The formats of a transaction's origin, at feature level 11. Like all golden files, these are never edited. */
class OriginGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final Origin ORIGIN = new Origin("orders", "Orders.place");
    private static final BranchId BRANCH = new BranchId("1");

    private static final List<Command> NAMED = List.of(
            begin(1),
            new Command.DecideCommit(
                    Samples.id(MILLIS, 2),
                    List.of(new BranchSpec(BRANCH, new ParticipantName("stock"), null, Vote.PREPARED)),
                    null,
                    null,
                    null,
                    null,
                    ORIGIN),
            new Command.DecideAbort(Samples.id(MILLIS, 3), AbortReason.REQUESTED, "failed", List.of())
                    .withOrigin(ORIGIN),
            new Command.InquireExpired(Samples.id(MILLIS, 4), BRANCH, ORIGIN),
            new Command.Locking(
                    7, new LockOperation.AcquireForTransaction(begin(5), List.of(new LockName("a")), Duration.ZERO)));

    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            12,
            11,
            new LogTime(MILLIS),
            Stream.concat(
                            Stream.of(
                                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 11, "1")),
                                    new Command.RaiseLevel(11, List.of("n1"))),
                            NAMED.stream())
                    .toList());

    private static Command.Begin begin(int number) {
        return new Command.Begin(Samples.id(MILLIS, number), null, Duration.ofHours(1), null).withOrigin(ORIGIN);
    }

    /** Returns a state with open transactions and the summaries of two aborts. */
    private static CoordinatorState state() {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        LogTime later =
                ENTRY.leaderTime().plus(state.policy().outcomeRetention().dividedBy(2));
        return Protocol.apply(state, new Command.AdvanceTime(), later).state();
    }

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level11-origins.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshot() throws IOException {
        byte[] golden = GoldenFilesTest.golden("snapshot-level11-origins.hex");
        CoordinatorState read = SnapshotCodec.read(new ByteArrayInputStream(golden));

        assertThat(read).isEqualTo(state());
        assertThat(read.table().summaries().size()).isEqualTo(2);
        assertThat(Stream.of(1, 2, 3, 4, 5))
                .map(number -> Objects.requireNonNull(read.table().find(Samples.id(MILLIS, number)))
                        .header())
                .map(header -> header.name() + " in " + header.initiator())
                .containsOnly("Orders.place in orders");
        assertThat(SnapshotBytes.of(state())).isEqualTo(golden);
    }
}
