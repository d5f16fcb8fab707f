package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.OperatorAbort;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The formats of labels, step names and operator actions, at feature level 12. Like all golden files, these are never edited. */
class LabelGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final Origin ORIGIN = new Origin("trips", "book", "Trip-4711");
    private static final ParticipantName FLIGHTS = new ParticipantName("flights");
    private static final BranchId BRANCH = new BranchId("1");

    private static final List<Command> LABELLED = List.of(
            new Command.Begin(Samples.id(MILLIS, 1), "book", Duration.ofDays(3), null, true).withLabel("trip-1"),
            new Command.Enlist(
                    Samples.id(MILLIS, 1), new BranchSpec(BRANCH, FLIGHTS, null, null, null, true, "hold-seat"), null),
            new Command.DecideCommit(
                            Samples.id(MILLIS, 2), List.of(new BranchSpec(BRANCH, FLIGHTS, null, Vote.PREPARED)))
                    .withOrigin(ORIGIN),
            new Command.DecideAbort(Samples.id(MILLIS, 3), AbortReason.REQUESTED, "stuck", List.of())
                    .withOrigin(ORIGIN)
                    .by(new OperatorAbort("ann", List.of(FLIGHTS))),
            new Command.InquireExpired(Samples.id(MILLIS, 4), BRANCH, ORIGIN),
            new Command.Locking(
                    7,
                    new LockOperation.AcquireForTransaction(
                            new Command.Begin(Samples.id(MILLIS, 5), null, Duration.ofHours(1), null)
                                    .withOrigin(ORIGIN),
                            List.of(new LockName("a")),
                            Duration.ZERO)),
            new Command.DecideAbort(
                            Samples.id(MILLIS, 5),
                            AbortReason.REQUESTED,
                            null,
                            List.of(new BranchSpec(BRANCH, FLIGHTS, null, null)))
                    .by(new OperatorAbort("bob", List.of())),
            new Command.RecordAction(
                    "ann",
                    "hand-over",
                    "n2",
                    null,
                    new ActionResult(Samples.id(MILLIS, 6), ActionResult.Kind.REFUSED, "n2 is down")));

    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            12,
            12,
            new LogTime(MILLIS),
            Stream.concat(
                            Stream.of(
                                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 12, "1")),
                                    new Command.RaiseLevel(12, List.of("n1"))),
                            LABELLED.stream())
                    .toList());

    /** Returns a state with open transactions and the summaries of two aborts. */
    private static CoordinatorState state() {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        return Protocol.apply(
                        state,
                        new Command.AdvanceTime(),
                        ENTRY.leaderTime()
                                .plus(state.policy().outcomeRetention().dividedBy(2)))
                .state();
    }

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level12-labels.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshot() throws IOException {
        byte[] golden = GoldenFilesTest.golden("snapshot-level12-labels.hex");

        CoordinatorState read = SnapshotCodec.read(new ByteArrayInputStream(golden));

        assertThat(read).isEqualTo(state());
        assertThat(read.actions().all()).hasSize(3);
        assertThat(read.table().newestSummaries(null, read.now(), any -> true, Label.of("'TRIP-4711'"), 10))
                .hasSize(2);
        assertThat(read.table().newestSummaries(null, read.now(), any -> true, Label.of("trip-4712"), 10))
                .isEmpty();
        assertThat(SnapshotBytes.of(state())).isEqualTo(golden);
    }
}
