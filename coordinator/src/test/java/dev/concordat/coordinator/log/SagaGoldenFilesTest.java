package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The formats of sagas at feature level 8. Like all golden files, these are never edited. */
class SagaGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final TransactionId OPEN = Samples.id(MILLIS, 1);
    private static final TransactionId STOPPED = Samples.id(MILLIS, 2);
    private static final TransactionId FINISHED = Samples.id(MILLIS, 3);
    private static final Command BEGIN = new Command.Begin(OPEN, "trip", Duration.ofDays(30), "shop", true);

    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            11,
            8,
            new LogTime(MILLIS),
            List.of(
                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 8, "1")),
                    new Command.RaiseLevel(8, List.of("n1")),
                    BEGIN,
                    step(OPEN, "1"),
                    new Command.Begin(STOPPED, null, Duration.ofMinutes(1), null, true),
                    step(STOPPED, "2"),
                    step(STOPPED, "1"),
                    new Command.DecideAbort(STOPPED, AbortReason.REQUESTED, null, List.of()),
                    new Command.ReportHazard(STOPPED, new BranchId("1"), "no refund"),
                    new Command.Begin(FINISHED, null, Duration.ofMinutes(1), null, true),
                    step(FINISHED, "1"),
                    new Command.DecideCommit(FINISHED, List.of()),
                    new Command.Acknowledge(FINISHED, new BranchId("1"))));

    private static Command step(TransactionId id, String branch) {
        return new Command.Enlist(
                id, new BranchSpec(new BranchId(branch), new ParticipantName("hotels"), null, null, null, true), null);
    }

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level8-sagas.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshotWithAnOpenAStoppedAndASummarizedSaga() throws IOException {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        state = Protocol.apply(
                        state, new Command.AdvanceTime(), ENTRY.leaderTime().plus(Duration.ofMinutes(45)))
                .state();
        byte[] golden = GoldenFilesTest.golden("snapshot-level8-sagas.hex");

        assertThat(state.table().summaries().size()).isOne();
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(state);
        assertThat(SnapshotBytes.of(state)).isEqualTo(golden);
    }
}
