package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.TicketContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The formats of tickets and reported calls, at feature level 10. Like all golden files, these are never edited. */
class TicketGoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final TransactionId OPEN = Samples.id(MILLIS, 1);
    private static final TransactionId COMMITTED = Samples.id(MILLIS, 2);
    private static final TransactionId VETOED = Samples.id(MILLIS, 3);
    private static final BranchId CALL = new BranchId("c1");
    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final Command REPORT = new Command.ReportCall(
            OPEN,
            CALL,
            BANK,
            List.of(new BranchSpec(CALL, BANK, null, null, "i-1", false)),
            new TreeMap<>(Map.of(CALL, -7L)),
            null);
    private static final Command COMMIT = new Command.DecideCommit(COMMITTED, List.of(), "shop", null, null, 1);
    private static final LogEntry ENTRY = new LogEntry(
            "n1",
            -2L,
            11,
            10,
            new LogTime(MILLIS),
            List.of(
                    new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 10, "1")),
                    new Command.RaiseLevel(10, List.of("n1")),
                    begin(OPEN),
                    REPORT,
                    begin(COMMITTED),
                    reportWithoutWork(COMMITTED, null),
                    COMMIT,
                    begin(VETOED),
                    reportWithoutWork(VETOED, "rollback-only")));

    private static Command begin(TransactionId id) {
        return new Command.Begin(id, "pay", Duration.ofHours(1), "shop", false, TicketContext.hashOf("0".repeat(32)));
    }

    private static Command reportWithoutWork(TransactionId id, @Nullable String veto) {
        return new Command.ReportCall(id, CALL, BANK, List.of(), new TreeMap<>(), veto);
    }

    private static CoordinatorState state() {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : ENTRY.commands()) {
            state = Protocol.apply(state, command, ENTRY.leaderTime()).state();
        }
        return state;
    }

    private static CoordinatorState summarized() {
        CoordinatorState state = state();
        LogTime later =
                ENTRY.leaderTime().plus(state.policy().outcomeRetention().dividedBy(2));
        return Protocol.apply(state, new Command.AdvanceTime(), later).state();
    }

    @Test
    void readsAndWritesAnEntry() throws IOException {
        byte[] golden = GoldenFilesTest.golden("entry-level10-tickets.hex");

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(ENTRY);
        assertThat(EntryCodec.encode(ENTRY)).isEqualTo(golden);
    }

    @Test
    void readsAndWritesASnapshotWithReportedAndCommittedCalls() throws IOException {
        byte[] golden = GoldenFilesTest.golden("snapshot-level10-tickets.hex");

        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(state());
        assertThat(SnapshotBytes.of(state())).isEqualTo(golden);
    }

    @Test
    void readsAndWritesTheCountInASummary() throws IOException {
        byte[] golden = GoldenFilesTest.golden("snapshot-level10-summaries.hex");

        GlobalTransaction committed = Objects.requireNonNull(
                SnapshotCodec.read(new ByteArrayInputStream(golden)).table().find(COMMITTED));
        assertThat(committed.timeline().isSummary()).isTrue();
        assertThat(committed.header().calls()).isOne();
        assertThat(SnapshotBytes.of(summarized())).isEqualTo(golden);
    }
}
