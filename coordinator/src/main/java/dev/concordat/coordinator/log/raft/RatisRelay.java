package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.LeaderRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Relays requests as stale reads, which Ratis passes to the state machine of the addressed node without an entry or a
 * quorum. They share one stream on a dedicated connection, so that waiting requests use no thread and never delay an
 * append.
 */
final class RatisRelay implements LeaderRelay, AutoCloseable {

    /** The prefix of every relayed request. No node name has this form. */
    static final ByteString PREFIX = ByteString.copyFromUtf8("?relay ");

    /** Ratis has one timeout for all requests of a stream; it must not end a request before its own timeout does. */
    private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(13);

    private final RaftServer.Division division;
    private final CoordinatorStateMachine machine;
    private final Executor executor;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc rpc;

    /** Counts connections, so that of many requests that fail together only the first one reconnects. */
    private final AtomicLong connectionGeneration = new AtomicLong();

    RatisRelay(
            RaftServer.Division division, CoordinatorStateMachine machine, RaftTransport transport, Executor executor) {
        this.division = division;
        this.machine = machine;
        this.executor = executor;
        this.rpc = transport.client(client, STREAM_TIMEOUT);
    }

    @Override
    public void serve(UnaryOperator<byte[]> handler) {
        machine.setRelayHandler(request -> CompletableFuture.supplyAsync(
                () -> Message.valueOf(ByteString.copyFrom(handler.apply(request.toByteArray()))), executor));
    }

    @Override
    public byte[] send(byte[] request, Duration timeout) throws IOException, InterruptedException {
        RaftPeerId leader = division.getInfo().getLeaderId();
        RaftPeer peer = leader == null || leader.equals(division.getId())
                ? null
                : division.getRaftConf().getPeer(leader);
        if (peer == null) {
            throw new IOException("no other node is known to lead");
        }
        long generation = connectionGeneration.get();
        try {
            rpc.addRaftPeers(List.of(peer));
            RaftClientReply reply = await(rpc.sendRequestAsyncUnordered(request(peer, request)), peer, timeout);
            if (!reply.isSuccess()) {
                throw new IOException("node " + peer.getId() + " rejected the request", reply.getException());
            }
            return reply.getMessage().getContent().toByteArray();
        } catch (ExecutionException | TimeoutException e) {
            IOException failure = new IOException("no response from node " + peer.getId(), e);
            // A failed stream stays closed, and a stream to a vanished machine never fails.
            if (connectionGeneration.compareAndSet(generation, generation + 1)) {
                executor.execute(() -> {
                    rpc.handleException(peer.getId(), failure, true);
                    // Requests that were sent meanwhile used the old connection too.
                    connectionGeneration.incrementAndGet();
                });
            }
            throw failure;
        }
    }

    /** Checks the leader less often than {@link LeaderWait}: a thousand polls may be waiting here. */
    private RaftClientReply await(Future<RaftClientReply> reply, RaftPeer leader, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        Deadline deadline = Deadline.after(timeout);
        while (true) {
            try {
                return reply.get(
                        deadline.remainingAtMost(Duration.ofMillis(500)).toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException timedOut) {
                if (deadline.isExpired()
                        || !leader.getId().equals(division.getInfo().getLeaderId())) {
                    throw timedOut;
                }
            }
        }
    }

    private RaftClientRequest request(RaftPeer to, byte[] content) {
        return EntrySender.localQuery(
                client,
                to,
                division.getGroup().getGroupId(),
                Message.valueOf(PREFIX.concat(ByteString.copyFrom(content))));
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }
}
