package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.log.SnapshotCodec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Plays the leader n1 for one real follower, so that a test decides which entries and snapshots arrive, and when. */
final class ScriptedLeader implements AutoCloseable {

    private final RaftPortClient client = new RaftPortClient();
    private final RaftOptions.Member follower;
    private final RaftGroup group;

    ScriptedLeader(InProcessCluster cluster, String follower) {
        this.follower = cluster.options(follower).self();
        this.group = RaftSettings.group(cluster.options(follower));
    }

    /** Sends entries up to {@code last}, each of which begins a transaction. Commits none of them. */
    CompletableFuture<AppendResult> append(@Nullable TermIndex previous, TermIndex last) {
        return append(last.getTerm(), previous, last);
    }

    CompletableFuture<AppendResult> append(long leaderTerm, @Nullable TermIndex previous, TermIndex last) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(leaderTerm)
                .setLeaderCommit(-1);
        if (previous != null) {
            request.setPreviousLog(previous.toProto());
        }
        for (long index = previous == null ? 0 : previous.getIndex() + 1; index <= last.getIndex(); index++) {
            request.addEntries(entry(last.getTerm(), index));
        }
        return client.append(follower, request.build()).thenApply(AppendEntriesReplyProto::getResult);
    }

    /** Sends a snapshot without transactions in one chunk. */
    CompletableFuture<InstallSnapshotResult> install(TermIndex at) throws IOException {
        return send(snapshot(at));
    }

    CompletableFuture<InstallSnapshotResult> send(InstallSnapshotRequestProto.Builder chunk) {
        return client.install(follower, chunk.build()).thenApply(InstallSnapshotReplyProto::getResult);
    }

    /** Returns the only chunk of a snapshot, whose members were logged in its last entry. */
    InstallSnapshotRequestProto.Builder snapshot(TermIndex at) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        SnapshotCodec.write(CoordinatorState.empty(), content);
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(at.getTerm())
                .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder()
                        .setIndex(at.getIndex())
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addAllPeers(ProtoUtils.toRaftPeerProtos(group.getPeers()))))
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId(UUID.randomUUID().toString())
                        .setTermIndex(at.toProto())
                        .setDone(true)
                        .addFileChunks(FileChunkProto.newBuilder()
                                .setFilename("sm/snapshot." + at.getTerm() + "_" + at.getIndex())
                                .setData(ByteString.copyFrom(content.toByteArray()))
                                .setFileDigest(
                                        ByteString.copyFrom(MD5FileUtil.newMD5().digest(content.toByteArray())))
                                .setDone(true)));
    }

    private RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8("n1"))
                .setReplyId(ByteString.copyFromUtf8(follower.node()))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group.getGroupId()));
    }

    private static LogEntryProto entry(long term, long index) {
        Command begin = new Command.Begin(Samples.id((int) index), "order", Duration.ofMinutes(30), null);
        LogTime now = new LogTime(System.currentTimeMillis());
        byte[] data = EntryCodec.encode(new LogEntry("n1", term, index, 1, now, List.of(begin)));
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString())
                        .setLogData(ByteString.copyFrom(data)))
                .build();
    }

    @Override
    public void close() {
        client.close();
    }
}
