package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Policy;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that data written by earlier versions stays readable. A golden file is written once and never edited; a new
 * schema gets additional files.
 */
class GoldenFilesTest {

    private static final long MILLIS = 1_790_000_000_000L;
    private static final ParticipantName BANK = new ParticipantName("bank-a");

    private static TransactionId id(int number) {
        return Samples.id(MILLIS, number);
    }

    private static BranchSpec branch(String name, @Nullable String callback, @Nullable Vote vote) {
        return new BranchSpec(new BranchId(name), BANK, callback, vote);
    }

    private static final List<Command> COMMANDS = List.of(
            new Command.AdoptPolicy(new Policy(Duration.ofHours(1), Duration.ofHours(2))),
            new Command.Register(BANK, "bank-a-1", "http://127.0.0.1:9001/concordat", Duration.ofSeconds(30)),
            new Command.Register(BANK, "bank-a-2", "http://127.0.0.1:9002/concordat", Duration.ofMillis(30_500)),
            new Command.Deregister(BANK, "bank-a-2"),
            new Command.Begin(id(1), "order-42", Duration.ofSeconds(60), null),
            new Command.Enlist(id(1), branch("1", "http://127.0.0.1:9100", null), null),
            new Command.Begin(id(2), null, Duration.ofSeconds(60), null),
            new Command.DecideCommit(
                    id(3), List.of(branch("1", null, Vote.PREPARED), branch("2", null, Vote.READ_ONLY))),
            new Command.ReportFailure(id(3), new BranchId("1"), "connection refused", new LogTime(MILLIS + 500)),
            new Command.DecideAbort(
                    id(4),
                    AbortReason.REQUESTED,
                    "no funds",
                    List.of(branch("1", null, null), branch("2", null, null))),
            new Command.Acknowledge(id(4), new BranchId("1")),
            new Command.DecideCommit(id(5), List.of(branch("1", null, Vote.PREPARED))),
            new Command.ReportHazard(id(5), new BranchId("1"), "not found, no fence row"),
            new Command.Retry(id(5), null),
            new Command.ReportHazard(id(5), new BranchId("1"), null),
            new Command.Resolve(
                    id(5),
                    new BranchId("1"),
                    new Resolution(Resolution.VerifiedOutcome.COMMITTED, "looked at the books", "ops")),
            new Command.AbortIfExpired(id(1)),
            new Command.InquireExpired(id(6), new BranchId("1.1")),
            new Command.AnnounceNode(new ClusterNode("n1", "http://127.0.0.1:8700", 1, "0.1.0")),
            new Command.AnnounceNode(new ClusterNode("n2", "http://127.0.0.1:8701", 1, "0.1.0")),
            new Command.ForgetNode("n2"),
            new Command.RaiseLevel(1, List.of("n1")),
            new Command.AdvanceTime());

    private static final LogEntry ENTRY = new LogEntry("n1", -2L, 7, 1, new LogTime(MILLIS), COMMANDS);

    private static BranchSpec held(String name, @Nullable Vote vote) {
        return new BranchSpec(new BranchId(name), BANK, null, vote, "bank-a-1", false);
    }

    private static final LogEntry ENTRY_OF_LEVEL_2 = new LogEntry(
            "n1",
            -2L,
            8,
            2,
            new LogTime(MILLIS),
            List.of(
                    new Command.Begin(id(1), null, Duration.ofSeconds(60), null),
                    new Command.Enlist(id(1), held("1", null), null),
                    new Command.DecideCommit(
                            id(2), List.of(held("1", Vote.PREPARED), branch("2", null, Vote.READ_ONLY))),
                    new Command.DecideAbort(id(3), AbortReason.REQUESTED, null, List.of(held("1", null)))));

    private static final LogEntry ENTRY_OF_LEVEL_3 = new LogEntry(
            "n1",
            -2L,
            9,
            3,
            new LogTime(MILLIS),
            List.of(
                    new Command.Begin(id(1), null, Duration.ofSeconds(60), "shop"),
                    new Command.Enlist(id(1), branch("1", null, null), "shop"),
                    new Command.DecideCommit(id(2), List.of(branch("1", null, Vote.PREPARED)), "shop", null, null),
                    new Command.DecideAbort(
                            id(3), AbortReason.REQUESTED, null, List.of(branch("1", null, null)), "shop", null, null),
                    new Command.Retry(id(2), "alice"),
                    new Command.RecordAction("alice", "remove-member", "n3", "its machine is gone"),
                    new Command.DecideCommit(id(4), List.of(), null, "alice", null),
                    new Command.DecideAbort(id(4), AbortReason.REQUESTED, null, List.of(), null, "alice", null)));

    @Test
    void levelThreeOwnersAndActionsMatchTheGoldenFile() throws IOException {
        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden("entry-level3-owners.hex"))))
                .isEqualTo(ENTRY_OF_LEVEL_3);
        assertThat(hex(EntryCodec.encode(ENTRY_OF_LEVEL_3))).isEqualTo(hex(golden("entry-level3-owners.hex")));
    }

    @Test
    void levelThreeSnapshotOwnersMatchTheGoldenFile() throws IOException {
        CoordinatorState state = SnapshotCodec.read(new ByteArrayInputStream(golden("snapshot-level3-owners.hex")));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);

        assertThat(state.table().byId().values())
                .extracting(transaction -> transaction.header().owner())
                .containsExactly("shop", "shop", "shop");
        assertThat(hex(written.toByteArray())).isEqualTo(hex(golden("snapshot-level3-owners.hex")));
    }

    private static final LogEntry OF_ANOTHER_NODE = new LogEntry(
            "n3", 5, 11, 3, new LogTime(MILLIS), List.of(new Command.Begin(id(7), null, Duration.ofSeconds(60), null)));

    private static final LogEntry JOINT_ENTRY = new LogEntry(
            "n1",
            -2L,
            10,
            4,
            new LogTime(MILLIS),
            List.of(new Command.Begin(id(6), null, Duration.ofSeconds(60), null)),
            List.of(OF_ANOTHER_NODE));

    @Test
    void levelFourJointEntriesMatchTheGoldenFile() throws IOException {
        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden("entry-level4-joint.hex"))))
                .isEqualTo(JOINT_ENTRY);
        assertThat(hex(EntryCodec.encode(JOINT_ENTRY))).isEqualTo(hex(golden("entry-level4-joint.hex")));
    }

    private static final LogEntry ENTRY_WITH_A_CHANNEL = new LogEntry(
            "n1",
            -2L,
            10,
            5,
            new LogTime(MILLIS),
            List.of(new Command.Register(
                    new ParticipantName("shop"),
                    "i-1",
                    "",
                    Duration.ofSeconds(15),
                    "i-1.a",
                    List.of(new DatabaseRef("d1k3xz", "orders")))));

    @Test
    void levelFivePollingInstancesMatchTheGoldenFiles() throws IOException {
        CoordinatorState state = Protocol.apply(
                        CoordinatorState.empty(),
                        new Command.AnnounceNode(new ClusterNode("n1", "http://n1", 5, "1")),
                        new LogTime(MILLIS))
                .state();
        for (Command command : List.of(
                new Command.RaiseLevel(5, List.of("n1")),
                ENTRY_WITH_A_CHANNEL.commands().getFirst())) {
            state = Protocol.apply(state, command, new LogTime(MILLIS)).state();
        }
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);

        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden("entry-level5-channel.hex"))))
                .isEqualTo(ENTRY_WITH_A_CHANNEL);
        assertThat(hex(EntryCodec.encode(ENTRY_WITH_A_CHANNEL))).isEqualTo(hex(golden("entry-level5-channel.hex")));
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden("snapshot-level5-channel.hex")))
                        .directory())
                .isEqualTo(state.directory());
        assertThat(hex(written.toByteArray())).isEqualTo(hex(golden("snapshot-level5-channel.hex")));
    }

    private static final TraceParent TRACE =
            TraceParent.parse("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");

    private static final LogEntry ENTRY_WITH_TRACES = new LogEntry(
            "n1",
            -2L,
            10,
            3,
            new LogTime(MILLIS),
            List.of(
                    new Command.DecideCommit(id(1), List.of(branch("1", null, Vote.PREPARED)), null, null, TRACE),
                    new Command.DecideAbort(
                            id(2), AbortReason.REQUESTED, null, List.of(branch("1", null, null)), null, null, TRACE)));

    @Test
    void levelThreeTracesMatchTheGoldenFile() throws IOException {
        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden("entry-level3-traces.hex"))))
                .isEqualTo(ENTRY_WITH_TRACES);
        assertThat(hex(EntryCodec.encode(ENTRY_WITH_TRACES))).isEqualTo(hex(golden("entry-level3-traces.hex")));
    }

    @Test
    void levelThreeSnapshotTracesMatchTheGoldenFile() throws IOException {
        CoordinatorState state = SnapshotCodec.read(new ByteArrayInputStream(golden("snapshot-level3-traces.hex")));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);

        assertThat(state.table().byId().values())
                .extracting(transaction -> transaction.header().trace())
                .containsExactly(TRACE, TRACE);
        assertThat(hex(written.toByteArray())).isEqualTo(hex(golden("snapshot-level3-traces.hex")));
    }

    @Test
    void levelTwoEntryMatchesTheGoldenFile() throws IOException {
        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden("entry-level2.hex"))))
                .isEqualTo(ENTRY_OF_LEVEL_2);
        assertThat(hex(EntryCodec.encode(ENTRY_OF_LEVEL_2))).isEqualTo(hex(golden("entry-level2.hex")));
    }

    @Test
    void levelTwoSnapshotMatchesTheGoldenFile() throws IOException {
        CoordinatorState state = SnapshotCodec.read(new ByteArrayInputStream(golden("snapshot-level2.hex")));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);

        assertThat(state.nodes().level()).isEqualTo(2);
        assertThat(state.table().byId().values())
                .extracting(
                        transaction -> transaction.branches().all().getFirst().instance())
                .containsExactly("bank-a-1", "bank-a-1", "bank-a-1");
        assertThat(hex(written.toByteArray())).isEqualTo(hex(golden("snapshot-level2.hex")));
    }

    /**
     * Returns a state with two summaries of the same kind, one of an abort, and one transaction that is still stored in
     * full.
     */
    private static CoordinatorState summarized() {
        CoordinatorState state = CoordinatorState.restore(
                Policy.DEFAULT,
                new LogTime(MILLIS),
                LogTime.ZERO,
                LogTime.ZERO,
                ClusterNodes.of(3, List.of()),
                List.of(),
                List.of(),
                List.of(),
                Map.of());
        List<BranchSpec> branches = List.of(branch("1", null, Vote.PREPARED), branch("2", null, Vote.READ_ONLY));
        for (int i = 1; i <= 2; i++) {
            state = apply(state, new Command.DecideCommit(id(i), branches), i);
            state = apply(state, new Command.Acknowledge(id(i), new BranchId("1")), 10 + i);
        }
        state = apply(
                state,
                new Command.DecideAbort(id(3), AbortReason.PREPARE_TIMEOUT, "text", List.of(), "alice", null, null),
                20);
        state = apply(state, new Command.AdvanceTime(), Duration.ofMinutes(31).toMillis());
        return apply(state, new Command.DecideAbort(id(4), AbortReason.REQUESTED, null, List.of()), 0);
    }

    private static CoordinatorState apply(CoordinatorState state, Command command, long after) {
        return Protocol.apply(state, command, new LogTime(MILLIS + after)).state();
    }

    @Test
    void levelThreeSummariesMatchTheGoldenFile() throws IOException {
        CoordinatorState state = summarized();
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);

        assertThat(state.table().summaries().size()).isEqualTo(3);
        assertThat(hex(written.toByteArray())).isEqualTo(hex(golden("snapshot-level3-ended.hex")));
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden("snapshot-level3-ended.hex"))))
                .isEqualTo(state);
    }

    @Test
    void anEntryOfLevelOneIsRead() throws IOException {
        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden("entry-level1.hex"))))
                .isEqualTo(ENTRY);
    }

    @Test
    void anEntryIsStillWrittenAsLevelOne() throws IOException {
        assertThat(hex(EntryCodec.encode(ENTRY))).isEqualTo(hex(golden("entry-level1.hex")));
    }

    @Test
    void aSnapshotOfLevelOneIsRead() throws IOException {
        CoordinatorState state = SnapshotCodec.read(new ByteArrayInputStream(golden("snapshot-level1.hex")));

        assertThat(state.policy()).isEqualTo(new Policy(Duration.ofHours(1), Duration.ofHours(2)));
        assertThat(state.now()).isEqualTo(new LogTime(MILLIS));
        assertThat(state.directory().of(BANK)).hasSize(1);
        assertThat(state.table().lostUntil()).isEqualTo(new LogTime(MILLIS - 86_400_000));
        assertThat(state.nodes().level()).isEqualTo(1);
        assertThat(state.nodes().nodes().values())
                .containsExactly(new ClusterNode("n1", "http://127.0.0.1:8700", 1, "0.1.0"));
        assertThat(state.table().byId().values())
                .extracting(transaction -> transaction.status())
                .containsExactly(
                        Status.ACTIVE,
                        Status.ACTIVE,
                        Status.COMMITTING,
                        Status.ABORTING,
                        Status.COMMITTED,
                        Status.ABORTED);
    }

    @Test
    void aSnapshotIsStillWrittenAsLevelOne() throws IOException {
        byte[] golden = golden("snapshot-level1.hex");
        ByteArrayOutputStream written = new ByteArrayOutputStream();

        SnapshotCodec.write(SnapshotCodec.read(new ByteArrayInputStream(golden)), written);

        assertThat(hex(written.toByteArray())).isEqualTo(hex(golden));
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    static byte[] golden(String name) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(GoldenFilesTest.class.getResourceAsStream("/golden/" + name), name)) {
            String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
            return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
        }
    }
}
