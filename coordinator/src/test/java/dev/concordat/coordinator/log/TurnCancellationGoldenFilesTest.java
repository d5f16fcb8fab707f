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
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The formats of a turn's heartbeats and cancellation, at feature level 12. Like all golden files, these are never edited. */
class TurnCancellationGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final TransactionId CANCELLING = Samples.id(MILLIS, 1);
    private static final TransactionId RUNNING = Samples.id(MILLIS, 2);
    private static final HeartbeatTerms TERMS = new HeartbeatTerms(Duration.ofSeconds(5), 3);
    private static final BranchSpec PREPARED =
            new BranchSpec(new BranchId("t1.1"), new ParticipantName("hotels"), null, Vote.PREPARED);

    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            11,
            12,
            new LogTime(MILLIS),
            List.of(
                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 12, "1")),
                    new Command.RaiseLevel(12, List.of("n1")),
                    new Command.Begin(CANCELLING, "trip", Duration.ofDays(7), "shop", true),
                    new Command.Suspend(CANCELLING, 0, null, List.of(), "shop"),
                    new Command.Resume(CANCELLING, 1, "a", Duration.ofMinutes(1), "shop", TERMS),
                    new Command.CancelTurn(
                            CANCELLING, 1, "a", AbortReason.REQUESTED, "it failed", List.of(PREPARED), "shop"),
                    new Command.Begin(RUNNING, null, Duration.ofDays(7), null, true, null, null, TERMS)));

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level12-turns.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshotWithACancelledAndAWatchedTurn() throws IOException {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        byte[] golden = GoldenFilesTest.golden("snapshot-level12-turns.hex");

        assertThat(state.table().unfinished()).containsExactly(CANCELLING);
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(state);
        assertThat(SnapshotBytes.of(state)).isEqualTo(golden);
    }
}
