package dev.concordat.coordinator.observability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.LogStatus.RaftRole;
import dev.concordat.coordinator.observability.NodeCondition.Kind;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.ClusterNodes;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.Status;

class NodeConditionTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    private final NodeVitals vitals = new NodeVitals();

    @Test
    void aLeaderThatHasAppliedEverythingIsReady() {
        assertThat(kind(status("n1", RaftRole.LEADER, true))).isEqualTo(Kind.READY);
    }

    @Test
    void aNodeBelowTheFloorIsNotReadyAndNamesTheOlderMember() {
        ClusterNodes nodes = ClusterNodes.of(10, List.of(new ClusterNode("n3", "http://n3", 10, "0.9.0")));

        NodeCondition condition =
                NodeCondition.of(status("n1", RaftRole.LEADER, true), vitals, nodes, Instant.EPOCH, NOW);

        assertThat(condition.kind().wireName()).isEqualTo("level-too-low");
        assertThat(condition.detail()).contains("Upgrade n3 (version 0.9.0, up to level 10)");
    }

    @Test
    void aFollowerOfALeaderIsReady() {
        assertThat(kind(status("n2", RaftRole.FOLLOWER, false))).isEqualTo(Kind.READY);
    }

    @Test
    void aFollowerIsNotReadyWhileItsLeaderConfirmsNoRead() {
        vitals.setLeaderConfirmed(false);

        assertThat(kind(status("n2", RaftRole.FOLLOWER, false))).isEqualTo(Kind.NO_LEADER);
        assertThat(kind(status("n2", RaftRole.LISTENER, false))).isEqualTo(Kind.NO_LEADER);
        assertThat(kind(status("n1", RaftRole.LEADER, true))).isEqualTo(Kind.READY);
    }

    @Test
    void aLeaderThatCannotCommitIsNotReady() {
        vitals.setCommitStalled(true);

        assertThat(kind(status("n1", RaftRole.LEADER, true))).isEqualTo(Kind.NO_LEADER);
    }

    @Test
    void aLeaderThatStillAppliesIsStarting() {
        assertThat(kind(status("n1", RaftRole.LEADER, false))).isEqualTo(Kind.STARTING);
    }

    @Test
    void aLogThatIsDownIsStarting() {
        assertThat(kind(status(null, RaftRole.DOWN, false))).isEqualTo(Kind.STARTING);
    }

    @Test
    void followerReportsAMissingLeader() {
        assertThat(kind(status(null, RaftRole.FOLLOWER, false))).isEqualTo(Kind.NO_LEADER);
        assertThat(kind(status("n2", RaftRole.CANDIDATE, false))).isEqualTo(Kind.NO_LEADER);
    }

    @Test
    void aFollowerFarBehindIsCatchingUpAndOneALittleBehindIsReady() {
        vitals.setApplyLag(NodeCondition.MAX_APPLY_LAG);
        assertThat(kind(status("n2", RaftRole.FOLLOWER, false))).isEqualTo(Kind.READY);

        vitals.setApplyLag(NodeCondition.MAX_APPLY_LAG + 1);
        assertThat(kind(status("n2", RaftRole.FOLLOWER, false))).isEqualTo(Kind.CATCHING_UP);
    }

    @Test
    void aNodeWithoutDiskSpaceIsSickAndARestartWouldNotHelp() {
        vitals.setDisk(new NodeVitals.Disk(Path.of("/data"), 1, 2, true));

        NodeCondition condition = of(status("n1", RaftRole.LEADER, true), Instant.EPOCH);

        assertThat(condition.kind()).isEqualTo(Kind.SICK);
        assertThat(condition.detail()).startsWith("disk: ").contains("concordat.disk.min-free");
        assertThat(new StuckHealth(vitals).health().getStatus()).isEqualTo(Status.UP);
    }

    @Test
    void nodeLowOnMemoryIsSickAndReportsTheShortage() {
        vitals.setHeap(new NodeVitals.Heap(1, 2, true));

        NodeCondition condition = of(status("n1", RaftRole.LEADER, true), Instant.EPOCH);

        assertThat(condition.kind()).isEqualTo(Kind.SICK);
        assertThat(condition.detail()).startsWith("memory: ").contains("-Xmx");
    }

    @Test
    void aLogThatDoesNotMoveIsSickAndARestartMayHelp() {
        vitals.setStuckReason("entries 8 to 9 have not reached the disk");

        assertThat(kind(status("n1", RaftRole.LEADER, true))).isEqualTo(Kind.SICK);
        assertThat(new StuckHealth(vitals).health().getStatus()).isEqualTo(Status.DOWN);
    }

    private Kind kind(LogStatus status) {
        return of(status, Instant.EPOCH).kind();
    }

    private NodeCondition of(LogStatus status, Instant lostUntil) {
        return NodeCondition.of(status, vitals, ClusterNodes.of(FeatureLevels.FLOOR, List.of()), lostUntil, NOW);
    }

    @Test
    void restoredNodeIsNotReadyDuringTheLostPeriodAndReportsHowLong() {
        LogStatus leader = status("n1", RaftRole.LEADER, true);

        NodeCondition condition = of(leader, NOW.plusSeconds(299));

        assertThat(condition.kind()).isEqualTo(Kind.RESTORED);
        assertThat(condition.detail()).contains("2026-03-01T12:04:59Z", "in 300 s");
        assertThat(of(leader, NOW).kind()).isEqualTo(Kind.RESTORED);
        assertThat(of(leader, NOW.minusMillis(1)).kind()).isEqualTo(Kind.READY);
    }

    private static LogStatus status(@Nullable String leader, RaftRole raftRole, boolean ready) {
        return new LogStatus("n1", leader, 3, raftRole, ready, List.of(), new LogStatus.Indices(9, 9, 9, -1));
    }
}
