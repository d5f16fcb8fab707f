package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The leader's current view of the membership.
 *
 * @param leaderUptime how long it has been the leader. It knows nothing about missed responses before that
 * @param stable false while the membership is changing
 * @param commit the last entry known to be stored by a majority
 * @param peers the leader's data about the other nodes
 * @param joining nodes that are catching up and are not members yet
 */
record MembershipView(
        String leader,
        Duration leaderUptime,
        List<RaftOptions.Member> voters,
        List<RaftOptions.Member> standbys,
        boolean stable,
        long commit,
        Map<String, Peer> peers,
        List<RaftOptions.Member> joining) {

    MembershipView {
        voters = List.copyOf(voters);
        standbys = List.copyOf(standbys);
        joining = List.copyOf(joining);
        peers = Map.copyOf(peers);
    }

    /**
     * A member other than the leader.
     *
     * @param sinceLastContact the time since it last responded to the leader
     * @param commit the last entry that it knows to be stored by a majority, or -1 if unknown
     */
    record Peer(Duration sinceLastContact, long commit) {}

    RaftOptions.@Nullable Member voter(String node) {
        return find(voters, node);
    }

    RaftOptions.@Nullable Member standby(String node) {
        return find(standbys, node);
    }

    RaftOptions.@Nullable Member member(String node) {
        RaftOptions.Member voter = voter(node);
        return voter == null ? standby(node) : voter;
    }

    /** Describes what a membership change in progress is waiting for, as far as the leader reports it. */
    String describeWait() {
        return joining.isEmpty()
                ? ""
                : ": it waits for "
                        + joining.stream()
                                .map(node -> node.node() + " to listen at " + node.address() + " and to catch up")
                                .collect(Collectors.joining(", "));
    }

    /** Whether the node responded to the current leader within the given time. Earlier leaders do not count. */
    boolean respondedWithin(String node, Duration time) {
        @Nullable Peer peer = peers.get(node);
        Duration window = time.compareTo(leaderUptime) < 0 ? time : leaderUptime;
        return node.equals(leader) || (peer != null && peer.sinceLastContact().compareTo(window) < 0);
    }

    long commitOf(String node) {
        @Nullable Peer peer = peers.get(node);
        return peer == null ? -1 : peer.commit();
    }

    List<RaftOptions.Member> votersWithout(String node) {
        return without(voters, node);
    }

    List<RaftOptions.Member> standbysWithout(String node) {
        return without(standbys, node);
    }

    /**
     * Returns a copy with the member's actual address. A single-node cluster may have moved since its log was written.
     */
    MembershipView withAddressOf(RaftOptions.Member updated) {
        return new MembershipView(
                leader,
                leaderUptime,
                replace(voters, updated),
                replace(standbys, updated),
                stable,
                commit,
                peers,
                joining);
    }

    private static List<RaftOptions.Member> replace(List<RaftOptions.Member> members, RaftOptions.Member updated) {
        return members.stream()
                .map(member -> member.node().equals(updated.node()) ? updated : member)
                .toList();
    }

    static List<RaftOptions.Member> with(List<RaftOptions.Member> members, RaftOptions.Member member) {
        List<RaftOptions.Member> extended = new ArrayList<>(members);
        extended.add(member);
        return extended;
    }

    private static List<RaftOptions.Member> without(List<RaftOptions.Member> members, String node) {
        return members.stream().filter(member -> !member.node().equals(node)).toList();
    }

    private static RaftOptions.@Nullable Member find(List<RaftOptions.Member> members, String node) {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElse(null);
    }
}
