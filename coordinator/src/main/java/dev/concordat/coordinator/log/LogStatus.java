package dev.concordat.coordinator.log;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's current view of the cluster. Other nodes may have a different view.
 *
 * @param node this node
 * @param leader the leader known to this node, if any
 * @param term the Raft term
 * @param role the role of this node
 * @param ready whether this node is the leader and has applied all earlier entries
 */
public record LogStatus(
        String node,
        @Nullable String leader,
        long term,
        RaftRole role,
        boolean ready,
        List<Member> members,
        Indices indices) {

    public LogStatus {
        members = List.copyOf(members);
    }

    /** Returns how many more voters may fail before the majority is lost. If it is lost, -1 means that one more is needed. */
    public int failureTolerance() {
        List<Member> voters = members.stream()
                .filter(member -> member.role() != RaftRole.LISTENER)
                .toList();
        return (int) voters.stream().filter(Member::isUp).count() - (voters.size() / 2 + 1);
    }

    /** The Raft role of a node. */
    public enum RaftRole {
        LEADER,
        FOLLOWER,
        /** Requests votes in an election. */
        CANDIDATE,
        /** A standby, which receives the log and has no vote. */
        LISTENER,
        /** Waits to be added to a cluster. */
        JOINING,
        /** Was removed from its cluster. */
        REMOVED,
        /** Starting, stopping or stopped. */
        DOWN
    }

    /**
     * A node of the cluster.
     *
     * @param raftAddress its Raft host and port
     * @param matchIndex the last entry known to be in its log; available only on the leader
     * @param lastContactAt when it last responded; available only on the leader
     * @param silentSince since when it has not responded to this node; null unless it is down
     */
    public record Member(
            String node,
            RaftRole role,
            String raftAddress,
            @Nullable Long matchIndex,
            @Nullable Instant lastContactAt,
            @Nullable Instant silentSince) {

        /** Whether it responds to this node. */
        public boolean isUp() {
            return silentSince == null;
        }
    }

    /**
     * Positions in this node's log, each -1 if there is none.
     *
     * @param last the last entry in the log
     * @param commit the last entry known to be stored by a majority
     * @param applied the last entry applied on this node
     * @param snapshot the last entry contained in the newest snapshot
     */
    public record Indices(long last, long commit, long applied, long snapshot) {}
}
