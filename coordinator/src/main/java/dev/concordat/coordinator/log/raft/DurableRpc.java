package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderControl;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/**
 * A Ratis RPC type that routes the gRPC services through {@link DurableAppends}, {@link SnapshotReceiver},
 * {@link AppendBatcher} and {@link LeaderControl}, and rejects reads on a leader that is not ready. Ratis instantiates it
 * by class name.
 */
final class DurableRpc implements RpcType {

    @Override
    public String name() {
        return DurableRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    private static final class Factory extends GrpcFactory {

        private final RaftTransport transport;
        private final AppendPipeline pipeline;

        Factory(Parameters parameters) {
            super(parameters);
            this.transport = RaftTransport.of(parameters);
            this.pipeline = RaftTransport.pipeline(parameters);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            return new EagerCommitAppender(
                    server,
                    leader,
                    follower,
                    pipeline.forwardingTracker(),
                    pipeline.appends().whenFinished());
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            return transport.server(wrap(server, pipeline.batcher(), pipeline.appends()));
        }
    }

    /** Wraps the server in the proxy that handles requests from other nodes. */
    static RaftServer wrap(RaftServer server, AppendBatcher batcher, DurableAppends appends) {
        SnapshotReceiver snapshots = new SnapshotReceiver(server, appends);
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, (self, method, arguments) -> {
                    if (method.getName().equals("appendEntriesAsync")) {
                        AppendEntriesRequestProto request = (AppendEntriesRequestProto) arguments[0];
                        return appends.append(new GroupMember(server, request), request);
                    }
                    if (method.getName().equals("submitClientRequestAsync")) {
                        return batcher.append(server, (RaftClientRequest) arguments[0]);
                    }
                    if (method.getName().equals("installSnapshot")) {
                        return snapshots.receive((InstallSnapshotRequestProto) arguments[0]);
                    }
                    if (method.getName().equals("transferLeadershipAsync")) {
                        TransferLeadershipRequest request = (TransferLeadershipRequest) arguments[0];
                        return LeaderControl.transfer(server.getDivision(request.getRaftGroupId()), request);
                    }
                    if (method.getName().equals("readIndexAsync")
                            && isUnreadyLeader(server, (ReadIndexRequestProto) arguments[0])) {
                        return CompletableFuture.completedFuture(refusalOf((ReadIndexRequestProto) arguments[0]));
                    }
                    try {
                        return method.invoke(server, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static boolean isUnreadyLeader(RaftServer server, ReadIndexRequestProto request) throws IOException {
        return EntrySender.isUnreadyLeader(server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId())));
    }

    /** Returns the reply of a node that is not the leader. Ratis would log a failure with its stack trace. */
    private static ReadIndexReplyProto refusalOf(ReadIndexRequestProto request) {
        RaftRpcRequestProto header = request.getServerRequest();
        return ReadIndexReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(header.getReplyId())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setSuccess(false))
                .setReadIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }

    /** The server as a follower in the request's group. */
    private record GroupMember(RaftServer server, AppendEntriesRequestProto appendRequest)
            implements DurableAppends.Follower {

        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
            return server.appendEntriesAsync(VerifiedCommit.limit(request));
        }

        @Override
        public boolean hasFlushed(TermIndex entry) throws IOException {
            RaftLog log = division().getRaftLog();
            long index = entry.getIndex();
            return log.getLastCommittedIndex() >= index
                    || (log.getFlushIndex() >= index && entry.equals(log.getTermIndex(index)));
        }

        @Override
        public long term() throws IOException {
            RaftServer.Division division = division();
            // Ratis holds the same lock when it grants a vote and adopts its term.
            synchronized (division) {
                return division.getInfo().getCurrentTerm();
            }
        }

        private RaftServer.Division division() throws IOException {
            return server.getDivision(
                    ProtoUtils.toRaftGroupId(appendRequest.getServerRequest().getRaftGroupId()));
        }
    }
}
