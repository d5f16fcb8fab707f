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
 * @param ledFor how long it has been the leader. It knows nothing about missed responses before that
 * @param settled false while the membership is changing
 * @param commit the last entry known to be stored by a majority
 * @param peers the leader's data about the other nodes
 * @param newcomers nodes that are catching up and are not members yet
 */
record MembershipView(
        String leader,
        Duration ledFor,
        List<RaftOptions.Member> voters,
        List<RaftOptions.Member> standbys,
        boolean settled,
        long commit,
        Map<String, Peer> peers,
        List<RaftOptions.Member> newcomers) {

    MembershipView {
        voters = List.copyOf(voters);
        standbys = List.copyOf(standbys);
        newcomers = List.copyOf(newcomers);
        peers = Map.copyOf(peers);
    }

    /**
     * A member other than the leader.
     *
     * @param silence the time since it last responded to the leader
     * @param commit the last entry that it knows to be stored by a majority, or -1 if unknown
     */
    record Peer(Duration silence, long commit) {}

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
    String waitsFor() {
        return newcomers.isEmpty()
                ? ""
                : ": it waits for "
                        + newcomers.stream()
                                .map(node -> node.node() + " to listen at " + node.address() + " and to catch up")
                                .collect(Collectors.joining(", "));
    }

    /** Whether the node responded to the current leader within the given time. Earlier leaders do not count. */
    boolean answeredWithin(String node, Duration time) {
        @Nullable Peer peer = peers.get(node);
        Duration counts = time.compareTo(ledFor) < 0 ? time : ledFor;
        return node.equals(leader) || (peer != null && peer.silence().compareTo(counts) < 0);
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
    MembershipView withAddressOf(RaftOptions.Member moved) {
        return new MembershipView(
                leader, ledFor, moved(voters, moved), moved(standbys, moved), settled, commit, peers, newcomers);
    }

    private static List<RaftOptions.Member> moved(List<RaftOptions.Member> members, RaftOptions.Member moved) {
        return members.stream()
                .map(member -> member.node().equals(moved.node()) ? moved : member)
                .toList();
    }

    static List<RaftOptions.Member> with(List<RaftOptions.Member> members, RaftOptions.Member one) {
        List<RaftOptions.Member> longer = new ArrayList<>(members);
        longer.add(one);
        return longer;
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
