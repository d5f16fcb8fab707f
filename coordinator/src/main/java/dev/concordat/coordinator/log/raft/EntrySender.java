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
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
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
    private final LocalAppends appends;
    private final JointAppends joint;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc rpc;
    private final LeaderWait leaderWait;

    EntrySender(RaftServer server, RaftServer.Division division, LocalAppends appends, JointAppends joint, Wire wire) {
        this.joint = joint;
        this.server = server;
        this.division = division;
        this.appends = appends;
        this.leaderWait = new LeaderWait(() -> division.getInfo().getLeaderId());
        this.rpc = wire.client(client);
    }

    /**
     * Returns a new call id. For a limited time, the leader treats attempts with the same id as duplicates, unless it
     * has joined one of them with other entries.
     */
    static long newCall() {
        return CallId.getAndIncrement();
    }

    /** Makes one attempt, and waits at most {@code timeout} for its result. */
    Attempt attempt(long call, Replica.Expected expected, byte[] entry, Duration timeout) throws InterruptedException {
        @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
        if (leader == null) {
            return new Attempt.Refused(LogRefusedException.Reason.NO_LEADER, "this node knows of no leader");
        }
        Message message = Message.valueOf(UnsafeByteOperations.unsafeWrap(entry));
        RaftClientRequest request = request(leader, call, message, RaftClientRequest.writeRequestType(), timeout);
        return leader.equals(server.getId()) ? here(request, expected, timeout) : there(request, leader, timeout);
    }

    /** Appends in process. The replies arrive as soon as the entry is applied, so this need not wait for Ratis too. */
    private Attempt here(RaftClientRequest request, Replica.Expected expected, Duration timeout)
            throws InterruptedException {
        long sequence = expected.sequence();
        try {
            CompletableFuture<RaftClientReply> answer = joint.append(server, request);
            var unused =
                    CompletableFuture.anyOf(answer, expected.replies()).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return expected.replies().isDone()
                    ? new Attempt.Committed()
                    : Attempt.of(answer.join(), appends.reachedLog(sequence));
        } catch (ExecutionException e) {
            return Attempt.of(e.getCause(), appends.reachedLog(sequence));
        } catch (IOException e) {
            return Attempt.of(e, appends.reachedLog(sequence));
        } catch (TimeoutException e) {
            // The entry may still be appended.
            return new Attempt.Unknown(e);
        }
    }

    private Attempt there(RaftClientRequest request, RaftPeerId leader, Duration timeout) throws InterruptedException {
        @Nullable RaftPeer peer = division.getRaftConf().getPeer(leader);
        if (peer == null) {
            return new Attempt.Unknown(null);
        }
        // Send on a separate thread, so that the wait can be abandoned. The call has its own timeout.
        FutureTask<Attempt> call = new FutureTask<>(() -> send(request, peer));
        Thread.ofVirtual().name("log-sender").start(call);
        try {
            return leaderWait.await(call, leader, timeout);
        } catch (ExecutionException | TimeoutException e) {
            return new Attempt.Unknown(e);
        }
    }

    private Attempt send(RaftClientRequest request, RaftPeer leader) {
        try {
            rpc.addRaftPeers(List.of(leader));
            // A blocking call gets its own stream. On a shared stream, the reply to one call fails all others.
            return Attempt.of(rpc.sendRequest(request), true);
        } catch (RaftException e) {
            return Attempt.of(e, true);
        } catch (IOException e) {
            // Reconnect on the next call, which avoids gRPC's growing back-off.
            rpc.handleException(leader.getId(), e, true);
            return new Attempt.Unknown(e);
        }
    }

    /** Creates a read request addressed to this node. It appends nothing. */
    RaftClientRequest read(Duration timeout) {
        return request(server.getId(), newCall(), Message.EMPTY, RaftClientRequest.readRequestType(), timeout);
    }

    private RaftClientRequest request(
            RaftPeerId to, long call, Message message, RaftClientRequest.Type type, Duration timeout) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(to)
                .setGroupId(division.getGroup().getGroupId())
                .setCallId(call)
                .setMessage(message)
                .setType(type)
                .setTimeoutMs(timeout.toMillis())
                .build();
    }

    /** Waits for the reply to {@link #read}, but only as long as the leader stays the same. */
    RaftClientReply awaitRead(CompletableFuture<RaftClientReply> reply, @Nullable RaftPeerId leader, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        return leaderWait.await(reply, leader, timeout);
    }

    @Nullable
    RaftPeerId leader() {
        return division.getInfo().getLeaderId();
    }

    /** Whether this node must not serve a read now; see {@link #leadsUnready(RaftServer.Division)}. */
    boolean leadsUnready() {
        return leadsUnready(division);
    }

    /**
     * Whether the node is the leader and has not applied an entry of its own term. Ratis makes a read wait for that
     * entry, and then does not confirm that the node is still the leader (ADR 16). A node that becomes the leader after
     * the read began is safe, because it has everything that was committed before.
     */
    static boolean leadsUnready(RaftServer.Division division) {
        return division.getInfo().isLeader() && !division.getInfo().isLeaderReady();
    }

    ClientId client() {
        return client;
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }
}
