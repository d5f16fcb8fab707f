package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts a follower on the files that a kill leaves at each step of installing a snapshot, or of repairing that. The
 * follower has a snapshot up to entry 17 and a log up to entry 28.
 */
@SequentialClusterTests
@Tag("slow")
class InterruptedInstallationTest {

    private static final TermIndex OLD = TermIndex.valueOf(1, 17);
    private static final TermIndex LAST = TermIndex.valueOf(2, 28);
    private static final TermIndex NEW = TermIndex.valueOf(2, 47);

    private final InProcessCluster cluster;
    private final ScriptedLeader leader;
    private final Path root;
    private final Path snapshots;
    private final Path displaced;
    private final Path log;

    InterruptedInstallationTest(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, 2);
        cluster.election.put("n2", Duration.ofMinutes(1));
        leader = new ScriptedLeader(cluster, "n2");
        RaftOptions options = cluster.options("n2");
        root = options.raftDir().resolve(options.groupUuid().toString());
        snapshots = root.resolve("sm");
        displaced = root.resolve("sm.tmp20270101-120000_000");
        log = root.resolve("current");
    }

    @BeforeEach
    void followerWithASnapshotAndTwoSegmentsIsKilled() throws IOException {
        RatisLog follower = cluster.start("n2");
        assertThat(leader.install(OLD)).succeedsWithin(TIMEOUT).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertAppended(leader.append(OLD, TermIndex.valueOf(1, 21)));
        assertAppended(leader.append(TermIndex.valueOf(1, 21), LAST));
        await().atMost(TIMEOUT).until(() -> follower.status().indices().applied() == 17);
        cluster.crash("n2");
    }

    @AfterEach
    void stop() {
        leader.close();
        cluster.close();
    }

    /** Earlier versions left an empty directory in its place when they failed to start. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldSnapshotIsMovedBackIfTheNewOneHasNotReplacedIt(boolean emptyReplacement) throws IOException {
        receive(NEW);
        Files.move(snapshots, displaced);
        if (emptyReplacement) {
            Files.createDirectory(snapshots);
        }

        assertRejoinsAt(LAST);
    }

    @Test
    void logThatEndsBeforeTheNewSnapshotIsDeleted() throws IOException {
        replaceSnapshot(NEW);

        assertRejoinsAt(NEW);
    }

    @Test
    void halfDeletedLogAndOldSnapshotAreDeleted() throws IOException {
        replaceSnapshot(NEW);
        Files.delete(displaced.resolve("snapshot.1_17.md5"));
        Files.delete(log.resolve("log_18-21"));

        assertRejoinsAt(NEW);
    }

    @Test
    void logWhoseLastEntryTheSnapshotReplacesIsDeleted() throws IOException {
        replaceSnapshot(TermIndex.valueOf(3, 28));

        cluster.start("n2");

        assertThat(log).isDirectoryNotContaining("glob:**/log_*");
    }

    @Test
    void entriesBeyondTheNewSnapshotAreKept() throws IOException {
        replaceSnapshot(TermIndex.valueOf(2, 27));

        assertRejoinsAt(LAST);
    }

    @Test
    void segmentsWhosePurgeWasLostAreDeletedAndLaterEntriesKept() throws IOException {
        byte[] closed = Files.readAllBytes(log.resolve("log_18-21"));
        byte[] open = Files.readAllBytes(log.resolve("log_inprogress_22"));
        cluster.start("n2");
        assertThat(leader.install(NEW)).succeedsWithin(TIMEOUT);
        assertAppended(leader.append(NEW, TermIndex.valueOf(2, 50)));
        cluster.crash("n2");
        Files.write(log.resolve("log_18-21"), closed);
        Files.write(log.resolve("log_inprogress_22"), open);

        assertRejoinsAt(TermIndex.valueOf(2, 50));
    }

    @ParameterizedTest
    @CsvSource({"47, 47", "5, 17"})
    void membersThatCameWithTheSnapshotAreAdoptedUnlessTheyAreOlder(long staged, long expected) throws IOException {
        replaceSnapshot(NEW);
        Files.write(
                snapshots.resolve("members"),
                leader.snapshot(TermIndex.valueOf(2, staged))
                        .getLastRaftConfigurationLogEntryProto()
                        .toByteArray());

        RatisLog follower = cluster.start("n2");

        assertThat(follower.server()
                        .getDivision(RaftSettings.group(cluster.options("n2")).getGroupId())
                        .getRaftConf()
                        .getLogEntryIndex())
                .isEqualTo(expected);
    }

    @Test
    void damagedSnapshotDeletesNoEntries() throws IOException {
        replaceSnapshot(NEW);
        Files.write(snapshots.resolve("snapshot.2_47"), new byte[0]);

        assertThatThrownBy(() -> cluster.start("n2")).hasMessageContaining("does not match its MD5");

        assertThat(log.toFile().list()).contains("log_18-21", "log_inprogress_22");
    }

    /** Returns the directory into which the snapshot was received. */
    private Path receive(TermIndex at) throws IOException {
        Path received = Files.createDirectories(root.resolve("tmp/snapshot-1"));
        Path file = received.resolve("snapshot." + at.getTerm() + "_" + at.getIndex());
        MD5FileUtil.computeAndSaveMd5ForFile(
                Files.copy(snapshots.resolve("snapshot.1_17"), file).toFile());
        return received;
    }

    private void replaceSnapshot(TermIndex at) throws IOException {
        Path received = receive(at);
        Files.move(snapshots, displaced);
        Files.move(received, snapshots);
    }

    private void assertRejoinsAt(TermIndex last) throws IOException {
        String termAndVote = Files.readString(log.resolve("raft-meta"));

        RatisLog follower = cluster.start("n2");

        assertAppended(leader.append(last, TermIndex.valueOf(2, last.getIndex() + 1)));
        assertThat(follower.status().indices().last()).isEqualTo(last.getIndex() + 1);
        assertThat(log.resolve("raft-meta")).hasContent(termAndVote);
        assertThat(root.toFile().list()).containsExactlyInAnyOrder("current", "sm", "in_use.lock");
        assertThat(cluster.halts).isEmpty();
    }

    private static void assertAppended(CompletableFuture<AppendResult> reply) {
        assertThat(reply).succeedsWithin(TIMEOUT).isEqualTo(AppendResult.SUCCESS);
    }
}
