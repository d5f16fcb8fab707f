package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.BackupCodec;
import dev.concordat.coordinator.log.BackupHeader;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.CoordinatorNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cluster which starts at the first feature level reaches the floor before its first client notices. */
@SequentialApplicationTests
@Tag("slow")
class FeatureFloorTest {

    @TempDir
    Path directory = Path.of("");

    @Test
    void newClusterServesItsFirstRequestWhileAMemberIsAbsent() throws IOException {
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory);
        try (RunningNode n1 = RunningNode.startUnready(members.get(0));
                RunningNode n2 = RunningNode.startUnready(members.get(1))) {
            assertBeginsWithATicket(n2);
            assertBeginsWithATicket(n1);
            n1.awaitReadiness(200);
            n2.awaitReadiness(200);

            try (RunningNode n3 = RunningNode.start(members.get(2))) {
                assertBeginsWithATicket(n3);
            }
        }
    }

    @Test
    void backupOfTheFirstLevelIsRestoredWithItsDecisionsAndRaised() throws IOException {
        LogTime taken = new LogTime(Instant.now().minusSeconds(60).toEpochMilli());
        TransactionId committed = TransactionId.of(taken.millis(), new byte[TransactionId.RANDOM_BYTES]);
        TransactionId active = TransactionId.of(taken.millis() - 1, new byte[TransactionId.RANDOM_BYTES]);
        BranchSpec prepared = new BranchSpec(new BranchId("1"), new ParticipantName("bank"), null, Vote.PREPARED);
        Path backup = backupOf(
                taken,
                new Command.Begin(active, null, Duration.ofMinutes(10), null),
                new Command.DecideCommit(committed, List.of(prepared)));

        try (RunningNode node = RunningNode.startUnready(
                directory.resolve("restored"),
                "--concordat.restore.from=" + backup,
                "--concordat.restore.lost-until=" + taken.instant().plusSeconds(1),
                "--concordat.raft.generation=2")) {
            assertBeginsWithATicket(node);
            node.awaitReadiness(200);
            assertThat(outcome(node, committed)).containsExactly("commit");
            assertThat(outcome(node, active)).containsExactly("pending");
        }
    }

    private Path backupOf(LogTime taken, Command... commands) throws IOException {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : commands) {
            state = Protocol.apply(state, command, taken).state();
        }
        assertThat(state.nodes().level()).isEqualTo(ClusterNodes.FIRST_LEVEL);
        Path backup = directory.resolve("first-level.backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            BackupCodec.write(new BackupHeader(state.nodes().level(), "concordat", 1, "n1", 2, 1, taken), state, out);
        }
        return backup;
    }

    private static void assertBeginsWithATicket(RunningNode node) {
        Response begun = node.post("/v1/transactions", "{}");
        assertThat(begun.status()).as(begun.response().body()).isEqualTo(201);
        assertThat(begun.text("context")).isNotEmpty();
        assertThat(node.log().applied().nodes().level()).isGreaterThanOrEqualTo(FeatureLevels.FLOOR);
    }

    private static List<String> outcome(RunningNode node, TransactionId id) {
        return node.post(
                        "/v1/outcomes",
                        "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\",\"expired\":true}]}")
                .json()
                .findValuesAsString("outcome");
    }
}
