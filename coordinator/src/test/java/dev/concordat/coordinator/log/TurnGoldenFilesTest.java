package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The formats of a saga's turns, at feature level 9. Like all golden files, these are never edited. */
class TurnGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final TransactionId SUSPENDED = Samples.id(MILLIS, 1);
    private static final TransactionId RUNNING = Samples.id(MILLIS, 2);
    private static final BranchSpec VOTE =
            new BranchSpec(new BranchId("1"), new ParticipantName("hotels"), null, Vote.PREPARED);
    private static final Command SUSPEND = new Command.Suspend(SUSPENDED, 1, "a", List.of(VOTE), "shop");
    private static final Command RESUME = new Command.Resume(RUNNING, 1, "b", Duration.ofMinutes(5), null);

    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            11,
            9,
            new LogTime(MILLIS),
            List.of(
                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 9, "1")),
                    new Command.RaiseLevel(9, List.of("n1")),
                    new Command.Begin(SUSPENDED, "trip", Duration.ofMinutes(10), "shop", true),
                    new Command.Suspend(SUSPENDED, 0, null, List.of(), "shop"),
                    new Command.Resume(SUSPENDED, 1, "a", Duration.ofMinutes(1), "shop"),
                    SUSPEND,
                    new Command.Begin(RUNNING, null, Duration.ofDays(7), null, true),
                    new Command.Suspend(RUNNING, 0, null, List.of(), null),
                    RESUME));

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level9-turns.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshotWithASuspendedAndARunningSaga() throws IOException {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        byte[] golden = GoldenFilesTest.golden("snapshot-level9-turns.hex");

        assertThat(state.table().longestRunningSagas(2)).map(saga -> saga.id()).containsExactly(RUNNING);
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(state);
        assertThat(SnapshotBytes.of(state)).isEqualTo(golden);
    }
}
