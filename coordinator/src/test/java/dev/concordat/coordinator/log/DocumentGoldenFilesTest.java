package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Document;
import dev.concordat.coordinator.transaction.DocumentTable;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The formats of documents, at feature level 8. Like all golden files, these are never edited. */
class DocumentGoldenFilesTest {

    private static final LogTime NOW = new LogTime(1_790_000_000_000L);
    private static final Document KEPT = new Document(2, NOW, "ü");
    private static final Command CREATE =
            new Command.WriteDocument("a", Document.ABSENT, new Document(1, LogTime.ZERO, "first"));
    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            11,
            8,
            NOW,
            List.of(
                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 8, "1")),
                    new Command.RaiseLevel(8, List.of("n1")),
                    CREATE,
                    new Command.WriteDocument("a", 1, KEPT),
                    CREATE,
                    new Command.WriteDocument("a", 1, null),
                    new Command.WriteDocument("b", Document.ABSENT, new Document(3, NOW, "")),
                    new Command.WriteDocument("b", 3, null)));

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level8-documents.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshot() throws IOException {
        byte[] golden = GoldenFilesTest.golden("snapshot-level8-documents.hex");

        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(applied());
        assertThat(SnapshotBytes.of(applied())).isEqualTo(golden);
    }

    @Test
    void duplicateAndStaleWritesHaveNoEffect() {
        DocumentTable documents = applied().documents();

        assertThat(documents.byKey()).isEqualTo(Map.of("a", KEPT));
        assertThat(documents.dueAt(LogTime.ZERO, 10)).isEmpty();
        assertThat(documents.dueAt(NOW, 10)).containsExactly("a");
    }

    private static CoordinatorState applied() {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, NOW).state();
        }
        return state;
    }
}
