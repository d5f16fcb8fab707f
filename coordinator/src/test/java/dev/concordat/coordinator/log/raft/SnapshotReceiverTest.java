package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a running node that receives a snapshot while its disk hangs, or while its log reaches beyond the snapshot. */
@SequentialClusterTests
@Tag("slow")
class SnapshotReceiverTest {

    private static final TermIndex SNAPSHOT = at(9, 47);

    private final PausedLogWriter writer = new PausedLogWriter();
    private final InProcessCluster cluster;
    private final ScriptedLeader leader;

    SnapshotReceiverTest(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, 3);
        cluster.nodes().forEach(node -> cluster.election.put(node, Duration.ofMinutes(1)));
        leader = new ScriptedLeader(cluster, "n2");
    }

    @AfterEach
    void stop() {
        writer.resume();
        leader.close();
        cluster.close();
    }

    @Test
    void followerWhoseDiskHangsAcrossATermChangeInstallsTheSnapshotAfterwards() throws Exception {
        cluster.start("n2");
        assertAppended(leader.append(null, at(1, 21)));
        writer.restart(cluster, "n2");
        CompletableFuture<AppendResult> queued = leader.append(at(1, 21), at(2, 28));
        await().atMost(TIMEOUT).until(() -> cluster.log("n2").status().indices().last() == 28);

        installBeforeAndAfterTheDiskResumes();

        assertThat(queued).isDone();
    }

    @Test
    void leaderWhoseDiskHangsInstallsItsSuccessorsSnapshotAfterwards() throws Exception {
        cluster.election.put("n2", Duration.ofMillis(300));
        writer.restart(cluster, "n2");
        cluster.start("n3");
        await().atMost(TIMEOUT).until(() -> cluster.log("n2").status().indices().last() >= 0);
        cluster.crash("n3");

        installBeforeAndAfterTheDiskResumes();
    }

    private void installBeforeAndAfterTheDiskResumes() throws IOException {
        assertThat(leader.install(SNAPSHOT).handle((result, failure) -> true)).succeedsWithin(TIMEOUT);
        writer.resume();

        await().atMost(TIMEOUT)
                .until(() -> leader.install(SNAPSHOT)
                        .handle((result, failure) -> failure == null)
                        .join());

        assertAppended(leader.append(SNAPSHOT, at(9, 48)));
        awaitApplied(47);
        assertThat(cluster.halts).isEmpty();
    }

    @Test
    void followerThatHasTheSnapshotsEntriesAppliesThemAndKeepsAppending() throws IOException {
        cluster.start("n2");
        assertAppended(leader.append(null, at(9, 50)));

        assertThat(leader.install(SNAPSHOT)).succeedsWithin(TIMEOUT);

        assertAppended(leader.append(at(9, 50), at(9, 51)));
        awaitApplied(47);
        assertThat(cluster.halts).isEmpty();
    }

    @Test
    void newLeaderSendsNoEntriesThatItsSnapshotHasSuperseded() throws IOException {
        cluster.election.put("n2", Duration.ofMillis(500));
        cluster.start("n2");
        assertAppended(leader.append(null, at(1, 50)));
        assertThat(leader.install(SNAPSHOT)).succeedsWithin(TIMEOUT).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertAppended(leader.append(SNAPSHOT, at(9, 48)));

        cluster.start("n3");
        try (ScriptedLeader deposed = new ScriptedLeader(cluster, "n3")) {
            assertAppended(deposed.append(null, at(1, 5)));
        }
        // Restarted, it no longer refuses to vote for the sake of a live leader.
        cluster.crash("n3");
        RatisLog lagging = cluster.start("n3");

        await().atMost(TIMEOUT).until(() -> lagging.status().indices().applied() > 48);
        assertThat(lagging.applied().table().byId()).containsOnlyKeys(Samples.id(48));
    }

    @Test
    void abandonedTransferChangesNoMembersAndIsDeletedByTheNext() throws IOException {
        cluster.start("n2");
        InstallSnapshotRequestProto.Builder first = leader.snapshot(SNAPSHOT);
        first.getSnapshotChunkBuilder().setDone(false).getFileChunksBuilder(0).setDone(false);

        assertThat(leader.send(first)).succeedsWithin(TIMEOUT);
        assertThat(leader.send(first.setSnapshotChunk(
                        first.getSnapshotChunk().toBuilder().setRequestId("next"))))
                .succeedsWithin(TIMEOUT);

        RaftServer.Division node = division("n2");
        assertThat(node.getRaftStorage().getStorageDir().getTmpDir().list()).containsExactly("snapshot-next");
        assertThat(node.getRaftConf().getLogEntryIndex()).isNegative();
    }

    @Test
    void lateCopyOfAnInstalledSnapshotDoesNotBringBackItsMembers() throws IOException {
        cluster.start("n2");
        InstallSnapshotRequestProto.Builder late = leader.snapshot(SNAPSHOT);
        InstallSnapshotRequestProto.Builder newer = leader.snapshot(at(9, 60));
        newer.getLastRaftConfigurationLogEntryProtoBuilder()
                .getConfigurationEntryBuilder()
                .removePeers(2);
        assertThat(leader.send(newer)).succeedsWithin(TIMEOUT).isEqualTo(InstallSnapshotResult.SUCCESS);
        awaitApplied(60);

        assertThat(leader.send(late)).succeedsWithin(TIMEOUT).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);

        assertThat(division("n2").getRaftConf().getCurrentPeers()).hasSize(2);
        cluster.crash("n2");
        cluster.start("n2");
        assertThat(division("n2").getRaftConf().getCurrentPeers()).hasSize(2);
    }

    /** Ratis rejects an entry whose term is below its predecessor's, and any snapshot after one that failed halfway. */
    @Test
    void nodeThatKeepsFailingAppendsOrSnapshotsIsNotLive() throws IOException {
        cluster.start("n2");
        cluster.start("n3");
        assertAppended(leader.append(null, at(2, 5)));
        division("n3").getStateMachine().pause();

        try (ScriptedLeader other = new ScriptedLeader(cluster, "n3")) {
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(400)).untilAsserted(() -> {
                assertThat(leader.append(2, at(2, 5), at(1, 6))).failsWithin(TIMEOUT);
                assertThat(other.install(SNAPSHOT)).failsWithin(TIMEOUT);

                assertThat(cluster.vitals("n2").stuckReason()).contains("could not be stored");
                assertThat(cluster.vitals("n3").stuckReason()).contains("could not be stored");
            });
        }
    }

    private RaftServer.Division division(String node) throws IOException {
        return cluster.log(node)
                .server()
                .getDivision(RaftSettings.group(cluster.options(node)).getGroupId());
    }

    private void awaitApplied(long index) {
        await().atMost(TIMEOUT).until(() -> cluster.log("n2").status().indices().applied() == index);
    }

    private static void assertAppended(CompletableFuture<AppendResult> reply) {
        assertThat(reply).succeedsWithin(TIMEOUT).isEqualTo(AppendResult.SUCCESS);
    }

    private static TermIndex at(long term, long index) {
        return TermIndex.valueOf(term, index);
    }
}
