package dev.concordat.coordinator.log.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Sends a leader's requests to a node's Raft port, so that they pass the node's own {@link DurableAppends}. */
final class RaftPortClient implements AutoCloseable {

    private final List<ManagedChannel> channels = new ArrayList<>();

    CompletableFuture<AppendEntriesReplyProto> append(RaftOptions.Member node, AppendEntriesRequestProto request) {
        CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
        connect(node).appendEntries(new FirstReply<>(reply)).onNext(request);
        return reply;
    }

    CompletableFuture<InstallSnapshotReplyProto> install(RaftOptions.Member node, InstallSnapshotRequestProto chunk) {
        CompletableFuture<InstallSnapshotReplyProto> reply = new CompletableFuture<>();
        connect(node).installSnapshot(new FirstReply<>(reply)).onNext(chunk);
        return reply;
    }

    private RaftServerProtocolServiceStub connect(RaftOptions.Member node) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(node.host(), node.port())
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        channels.add(channel);
        return RaftServerProtocolServiceGrpc.newStub(channel);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private record FirstReply<T>(CompletableFuture<T> future) implements StreamObserver<T> {

        @Override
        public void onNext(T reply) {
            future.complete(reply);
        }

        @Override
        public void onError(Throwable failure) {
            future.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            future.cancel(false);
        }
    }
}
