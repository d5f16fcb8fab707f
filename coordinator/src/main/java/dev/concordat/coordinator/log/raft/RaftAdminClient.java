package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;

/**
 * A client for Raft administration: queries nodes about their group, and sends membership changes to the leader. It
 * always uses the Raft port, even for this node.
 */
final class RaftAdminClient implements AutoCloseable {

    private final ClientId client = ClientId.randomId();
    private final RaftGroupId group;
    private final RaftClientRpc rpc;

    /**
     * Creates a client for the group.
     *
     * @param requestTimeout the timeout for each request
     */
    RaftAdminClient(RaftGroupId group, RaftTransport transport, Duration requestTimeout) {
        this.group = group;
        this.rpc = transport.client(client, requestTimeout);
    }

    /**
     * Queries the peer for the leader's view of the membership.
     *
     * @return empty if the peer is not the leader
     */
    Optional<MembershipView> queryMembership(RaftPeer peer) throws IOException {
        if (queryGroup(peer) instanceof GroupInfoReply info
                && info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER
                && info.getConf().isPresent()) {
            return Optional.of(read(peer.getId(), info, info.getConf().get()));
        }
        return Optional.empty();
    }

    /** Like {@link #queryMembership}, but also empty if the peer is unreachable. */
    Optional<MembershipView> tryQueryMembership(RaftPeer peer) {
        try {
            return queryMembership(peer);
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    /** Whether the peer, leader or not, responds with a list of voters that lacks the given node. */
    boolean omitsVoter(RaftPeer peer, String node) {
        try {
            return queryGroup(peer) instanceof GroupInfoReply info
                    && info.getConf().isPresent()
                    && info.getConf().get().getPeersList().stream()
                            .noneMatch(voter -> voter.getId().toStringUtf8().equals(node));
        } catch (IOException unreachable) {
            return false;
        }
    }

    private RaftClientReply queryGroup(RaftPeer peer) throws IOException {
        return send(peer, new GroupInfoRequest(client, peer.getId(), group, EntrySender.newCallId()));
    }

    /** Whether the peer, leader or not, responds and has applied an entry in which the given node announced itself. */
    boolean knowsNode(RaftPeer peer, String node) {
        try {
            return queryFlag(peer, node);
        } catch (IOException unreachable) {
            return false;
        }
    }

    /** Whether the peer has enough free disk space for new work. */
    boolean hasFreeSpace(RaftPeer peer) throws IOException {
        return queryFlag(peer, CoordinatorStateMachine.FREE_SPACE_QUERY);
    }

    private boolean queryFlag(RaftPeer peer, String query) throws IOException {
        RaftClientReply reply = send(peer, EntrySender.localQuery(client, peer, group, Message.valueOf(query)));
        return reply.isSuccess() && reply.getMessage().getContent().equals(CoordinatorStateMachine.YES);
    }

    /** Sets the members, provided that they are still as in {@code before} and no other change is in progress. */
    void setMembers(RaftPeer leader, MembershipView before, MembershipStep.SetMembers after) throws IOException {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(before.voters()))
                .setListenersInCurrentConf(peers(before.standbys()))
                .setServersInNewConf(peers(after.voters()))
                .setListenersInNewConf(peers(after.standbys()))
                .build();
        requireSuccess(send(
                leader,
                new SetConfigurationRequest(client, leader.getId(), group, EntrySender.newCallId(), arguments)));
    }

    /** Transfers leadership, which blocks new entries on the leader for at most {@code timeout}. */
    void transferLeadership(RaftPeer leader, String to, Duration timeout) throws IOException {
        requireSuccess(send(
                leader,
                new TransferLeadershipRequest(
                        client,
                        leader.getId(),
                        group,
                        EntrySender.newCallId(),
                        RaftPeerId.valueOf(to),
                        timeout.toMillis())));
    }

    private RaftClientReply send(RaftPeer to, RaftClientRequest request) throws IOException {
        rpc.addRaftPeers(List.of(to));
        try {
            return rpc.sendRequest(request);
        } catch (IOException e) {
            rpc.handleException(to.getId(), e, true);
            throw e;
        } catch (RuntimeException e) {
            // Some calls let gRPC's own exceptions through.
            rpc.handleException(to.getId(), e, true);
            throw new IOException(to.getId() + " at " + to.getAddress() + " did not answer", e);
        }
    }

    private static void requireSuccess(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
    }

    private static MembershipView read(RaftPeerId leader, GroupInfoReply reply, RaftConfigurationProto conf) {
        RoleInfoProto role = reply.getRoleInfoProto();
        Map<String, Long> commits = new TreeMap<>();
        for (CommitInfoProto commit : reply.getCommitInfos()) {
            commits.put(commit.getServer().getId().toStringUtf8(), commit.getCommitIndex());
        }
        List<RaftOptions.Member> voters = members(conf.getPeersList());
        List<RaftOptions.Member> standbys = members(conf.getListenersList());
        List<RaftOptions.Member> joining = new ArrayList<>();
        Map<String, MembershipView.Peer> peers = new TreeMap<>();
        for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
            String node = follower.getId().getId().toStringUtf8();
            Duration sinceLastContact = Duration.ofMillis(follower.getLastRpcElapsedTimeMs());
            peers.put(node, new MembershipView.Peer(sinceLastContact, commits.getOrDefault(node, -1L)));
            RaftOptions.Member member =
                    RaftOptions.Member.of(node, follower.getId().getAddress());
            if (Stream.concat(voters.stream(), standbys.stream())
                    .noneMatch(existing -> existing.node().equals(node))) {
                joining.add(member);
            }
        }
        return new MembershipView(
                leader.toString(),
                Duration.ofMillis(role.getRoleElapsedTimeMs()),
                voters,
                standbys,
                conf.getOldPeersCount() + conf.getOldListenersCount() == 0,
                commits.getOrDefault(leader.toString(), -1L),
                peers,
                joining);
    }

    private static List<RaftOptions.Member> members(List<RaftPeerProto> peers) {
        return peers.stream()
                .map(peer -> RaftOptions.Member.of(peer.getId().toStringUtf8(), peer.getAddress()))
                .toList();
    }

    private static List<RaftPeer> peers(List<RaftOptions.Member> members) {
        return members.stream().map(RaftSettings::peer).toList();
    }

    @Override
    public void close() {
        try {
            rpc.close();
        } catch (IOException e) {
            throw new IllegalStateException("closing a client touches no file", e);
        }
    }
}
