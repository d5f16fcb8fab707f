package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/** Passes the chunks of a leader's snapshot to Ratis. If one fails, the leader sends the whole snapshot again. */
final class SnapshotReceiver {

    private final RaftServer server;
    private final DurableAppends appends;

    SnapshotReceiver(RaftServer server, DurableAppends appends) {
        this.server = server;
        this.appends = appends;
    }

    InstallSnapshotReplyProto receive(InstallSnapshotRequestProto request) throws IOException {
        RaftServer.Division division = server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
        if (request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
            // Ratis rejects the snapshot of a deposed leader, but would still adopt the members that come with it.
            return server.installSnapshot(withoutMembers(request));
        }
        try {
            return appends.runExclusively(() -> store(division, request));
        } catch (IOException | RuntimeException e) {
            appends.recordFailure(e);
            throw e;
        }
    }

    /** Writes under the server's lock, as Ratis does, so that the {@link Watchdog} notices a disk that hangs. */
    private InstallSnapshotReplyProto store(RaftServer.Division division, InstallSnapshotRequestProto request)
            throws IOException {
        SnapshotChunkProto chunk = request.getSnapshotChunk();
        SnapshotDirectories directories = SnapshotDirectories.of(division.getRaftStorage());
        commitIfInLog(division.getRaftLog(), TermIndex.valueOf(chunk.getTermIndex()));
        synchronized (division) {
            prepare(directories, request);
        }
        if (!chunk.getDone()) {
            // The members may contradict the log that the snapshot replaces, and Ratis cannot start with both.
            return server.installSnapshot(withoutMembers(request));
        }
        // Ratis skips a snapshot that this node has passed, but would still adopt its outdated members.
        boolean skipped = division.getRaftLog().getLastCommittedIndex()
                >= chunk.getTermIndex().getIndex();
        InstallSnapshotReplyProto reply = server.installSnapshot(skipped ? withoutMembers(request) : request);
        synchronized (division) {
            directories.discardStagedMembers();
            directories.discardReceived();
        }
        return reply;
    }

    private static void prepare(SnapshotDirectories directories, InstallSnapshotRequestProto request)
            throws IOException {
        SnapshotChunkProto chunk = request.getSnapshotChunk();
        if (chunk.getRequestIndex() == 0) {
            directories.discardReceived();
        }
        // Syncing a large snapshot in one go could take as long as a disk that hangs.
        directories.forceReceived();
        if (chunk.getDone() && request.hasLastRaftConfigurationLogEntryProto()) {
            directories.stageMembers(chunk.getRequestId(), request.getLastRaftConfigurationLogEntryProto());
        }
    }

    /**
     * Makes Ratis skip a snapshot whose entries are in the log, by marking them as committed. It would otherwise keep
     * the entries after the snapshot, count them as unwritten, and fail at the next one.
     */
    private static void commitIfInLog(RaftLog log, TermIndex last) {
        if (log.contains(last)) {
            log.updateCommitIndex(last.getIndex(), last.getTerm(), false);
        }
    }

    private static InstallSnapshotRequestProto withoutMembers(InstallSnapshotRequestProto request) {
        return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }
}
