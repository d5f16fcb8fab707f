package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The formats of a rewind of log time, at feature level 9. Like all golden files, these are never edited. */
class RewindGoldenFilesTest {

    private static final LogTime NOW = new LogTime(1_790_000_000_000L);
    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            11,
            9,
            NOW,
            List.of(
                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 9, "1")),
                    new Command.RaiseLevel(9, List.of("n1")),
                    new Command.RewindTime(
                            NOW, Duration.ofHours(2), Duration.ofMinutes(5), "ann", "wrong time server")));

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level9-rewind.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshotWithClosedPeriods() throws IOException {
        CoordinatorState state = Protocol.apply(
                        CoordinatorState.empty(), new Command.AdvanceTime(), NOW.plus(Duration.ofDays(1)))
                .state();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, NOW).state();
        }
        byte[] golden = GoldenFilesTest.golden("snapshot-level9-rewind.hex");

        assertThat(state.closed()).hasSize(2);
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(state);
        assertThat(SnapshotBytes.of(state)).isEqualTo(golden);
    }
}
