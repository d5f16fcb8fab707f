package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Sends an entry once to the node that this node considers the leader, in process if that is this node. The Ratis
 * client is not used, because its retries hide which attempts may have reached a log.
 */
final class EntrySender implements AutoCloseable {

    private final RaftServer server;
    private final RaftServer.Division division;
    private final AppendBatcher batcher;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc rpc;
    private final LeaderWait leaderWait;

    EntrySender(RaftServer server, RaftServer.Division division, AppendBatcher batcher, RaftTransport transport) {

        this.batcher = batcher;
        this.server = server;
        this.division = division;
        this.leaderWait = new LeaderWait(() -> division.getInfo().getLeaderId());
        this.rpc = transport.client(client);
    }

    /**
     * Returns a new call id. For a limited time, the leader treats attempts with the same id as duplicates, unless it
     * has joined one of them with other entries.
     */
    static long newCallId() {
        return CallId.getAndIncrement();
    }

    /** Makes one attempt, and waits at most {@code timeout} for its result. */
    AppendAttempt attempt(long callId, Replica.PendingAppend pending, byte[] entry, Duration timeout)
            throws InterruptedException {
        @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
        if (leader == null) {
            return new AppendAttempt.Refused(LogRefusedException.Reason.NO_LEADER, "this node knows of no leader");
        }
        Message message = Message.valueOf(UnsafeByteOperations.unsafeWrap(entry));
        RaftGroupId group = division.getGroup().getGroupId();
        RaftClientRequest request = request(client, leader, group, callId, message)
                .setType(RaftClientRequest.writeRequestType())
                .setTimeoutMs(timeout.toMillis())
                .build();
        return leader.equals(server.getId())
                ? appendLocally(request, pending, timeout)
                : appendRemotely(request, leader, timeout);
    }

    /** Appends in process. The replies arrive as soon as the entry is applied, so this need not wait for Ratis too. */
    private AppendAttempt appendLocally(RaftClientRequest request, Replica.PendingAppend pending, Duration timeout)
            throws InterruptedException {
        AtomicBoolean reachedLog = pending.reachedLog();
        try {
            CompletableFuture<RaftClientReply> response = batcher.append(server, request);
            var unused =
                    CompletableFuture.anyOf(response, pending.replies()).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return pending.replies().isDone()
                    ? new AppendAttempt.Succeeded()
                    : AppendAttempt.of(response.join(), reachedLog.get());
        } catch (ExecutionException e) {
            return AppendAttempt.of(e.getCause(), reachedLog.get());
        } catch (IOException e) {
            return AppendAttempt.of(e, reachedLog.get());
        } catch (TimeoutException e) {
            // The entry may still be appended.
            return new AppendAttempt.Unknown(e);
        }
    }

    private AppendAttempt appendRemotely(RaftClientRequest request, RaftPeerId leader, Duration timeout)
            throws InterruptedException {
        @Nullable RaftPeer peer = division.getRaftConf().getPeer(leader);
        if (peer == null) {
            return new AppendAttempt.Unknown(null);
        }
        // Send on a separate thread, so that the wait can be abandoned. The call has its own timeout.
        FutureTask<AppendAttempt> call = new FutureTask<>(() -> send(request, peer));
        Thread.ofVirtual().name("log-sender").start(call);
        try {
            return leaderWait.await(call, leader, timeout);
        } catch (ExecutionException | TimeoutException e) {
            return new AppendAttempt.Unknown(e);
        }
    }

    private AppendAttempt send(RaftClientRequest request, RaftPeer leader) {
        try {
            rpc.addRaftPeers(List.of(leader));
            // A blocking call gets its own stream. On a shared stream, the reply to one call fails all others.
            return AppendAttempt.of(rpc.sendRequest(request), true);
        } catch (RaftException e) {
            return AppendAttempt.of(e, true);
        } catch (IOException e) {
            // Reconnect on the next call, which avoids gRPC's growing back-off.
            rpc.handleException(leader.getId(), e, true);
            return new AppendAttempt.Unknown(e);
        }
    }

    private static RaftClientRequest.Builder request(
            ClientId client, RaftPeerId to, RaftGroupId group, long callId, Message message) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(to)
                .setGroupId(group)
                .setCallId(callId)
                .setMessage(message);
    }

    /** Sends a read to this node, which appends nothing, and waits for the reply as long as the leader stays the same. */
    RaftClientReply read(Deadline deadline)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
        RaftClientRequest request = request(
                        client, division.getId(), division.getMemberId().getGroupId(), newCallId(), Message.EMPTY)
                .setType(RaftClientRequest.readRequestType())
                .setTimeoutMs(deadline.remaining().toMillis())
                .build();
        return leaderWait.await(server.submitClientRequestAsync(request), leader, deadline.remaining());
    }

    /** Whether this node must not serve a read now; see {@link #isUnreadyLeader(RaftServer.Division)}. */
    boolean isUnreadyLeader() {
        return isUnreadyLeader(division);
    }

    /**
     * Whether the node is the leader and has not applied an entry of its own term. Ratis makes a read wait for that
     * entry, and then does not confirm that the node is still the leader (ADR 16). A node that becomes the leader after
     * the read began is safe, because it has everything that was committed before.
     */
    static boolean isUnreadyLeader(RaftServer.Division division) {
        return division.getInfo().isLeader() && !division.getInfo().isLeaderReady();
    }

    ClientId client() {
        return client;
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }

    /** Returns a query that the addressed node serves itself, whether or not it leads. */
    static RaftClientRequest localQuery(ClientId client, RaftPeer to, RaftGroupId group, Message query) {
        return request(client, to.getId(), group, newCallId(), query)
                .setType(RaftClientRequest.staleReadRequestType(0))
                .build();
    }
}
