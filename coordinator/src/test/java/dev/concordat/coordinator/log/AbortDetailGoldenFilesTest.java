package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Timeline;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.TransactionId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The format of a saga's summary with the text of its abort, at feature level 12. Like all golden files, it is never edited. */
class AbortDetailGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final TransactionId SAGA = Samples.id(MILLIS, 1);
    private static final TransactionId ORDINARY = Samples.id(MILLIS, 2);

    private static CoordinatorState summarizedAt(int level) {
        LogTime start = new LogTime(MILLIS);
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : List.of(
                new Command.AnnounceNode(new ClusterNode("n1", "http://n1", level, "1")),
                new Command.RaiseLevel(level, List.of("n1")),
                new Command.Begin(SAGA, "book", Duration.ofDays(3), null, true),
                new Command.DecideAbort(SAGA, AbortReason.REQUESTED, "rejected: too expensive", List.of()),
                new Command.DecideAbort(ORDINARY, AbortReason.REQUESTED, "no", List.of()))) {
            state = Protocol.apply(state, command, start).state();
        }
        LogTime later = start.plus(state.policy().outcomeRetention().dividedBy(2));
        return Protocol.apply(state, new Command.AdvanceTime(), later).state();
    }

    private static Timeline summaryOf(TransactionId id, CoordinatorState state) {
        Timeline timeline = Objects.requireNonNull(state.table().find(id)).timeline();
        assertThat(timeline.isSummary()).isTrue();
        return timeline;
    }

    @Test
    void readsAndWritesASnapshot() throws IOException {
        byte[] golden = GoldenFilesTest.golden("snapshot-level12-abort-details.hex");

        CoordinatorState read = SnapshotCodec.read(new ByteArrayInputStream(golden));

        assertThat(read).isEqualTo(summarizedAt(12));
        assertThat(summaryOf(SAGA, read).abortDetail()).isEqualTo("requested: rejected: too expensive");
        assertThat(summaryOf(ORDINARY, read).abortDetail()).isEqualTo("requested");
        assertThat(SnapshotBytes.of(summarizedAt(12))).isEqualTo(golden);
    }

    @Test
    void clusterAtLevel11KeepsOnlyTheReason() {
        assertThat(summaryOf(SAGA, summarizedAt(11)).abortDetail()).isEqualTo("requested");
    }
}
