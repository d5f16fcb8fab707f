package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogStart;
import dev.concordat.coordinator.transaction.LogTime;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it.
 *
 * @param leader absent while none is known
 * @param failureTolerance how many more voters may fail; negative if this node reaches no majority
 * @param lostUntil absent if the cluster was never restored from a backup; otherwise decisions of transactions created up
 *     to then may be lost
 * @param logStartedAt decisions of older transactions may have been lost with an earlier log; absent if a version before 0.12.0
 *     created the log
 * @param cluster the cluster id
 */
record ClusterView(
        String node,
        @Nullable String leader,
        long term,
        List<MemberView> members,
        int failureTolerance,
        LogView log,
        @Nullable Instant lostUntil,
        @Nullable Instant logStartedAt,
        String cluster) {

    /**
     * A cluster member.
     *
     * @param role {@code leader}, {@code follower} or {@code standby}
     * @param up whether it responds to this node
     * @param silentSince since when it has not; absent while it is up
     * @param url its URL for clients; absent until it has been announced
     * @param matchIndex last entry known to be in its log; known only on the leader
     * @param lastContactAt when it last responded; known only on the leader
     * @param build its version and commit; absent until it has been announced
     */
    record MemberView(
            String node,
            String role,
            boolean up,
            @Nullable Instant silentSince,
            @Nullable String url,
            @Nullable Long matchIndex,
            @Nullable Instant lastContactAt,
            @Nullable String build) {}

    /** Positions in this node's log, -1 where there is none. */
    record LogView(long lastIndex, long commitIndex, long appliedIndex, long snapshotIndex) {}

    static ClusterView of(String cluster, LogStatus status, CoordinatorState state) {
        LogTime lostUntil = state.table().lostUntil();
        LogTime logStart = LogStart.of(state);
        LogStatus.Indices indices = status.indices();
        return new ClusterView(
                status.node(),
                status.leader(),
                status.term(),
                status.members().stream()
                        .map(member ->
                                view(member, status.leader(), state.nodes().find(member.node())))
                        .toList(),
                status.failureTolerance(),
                new LogView(indices.last(), indices.commit(), indices.applied(), indices.snapshot()),
                lostUntil.equals(LogTime.ZERO) ? null : lostUntil.instant(),
                logStart.equals(LogTime.ZERO) ? null : logStart.instant(),
                cluster);
    }

    private static MemberView view(LogStatus.Member member, @Nullable String leader, @Nullable ClusterNode announced) {
        return new MemberView(
                member.node(),
                role(member, leader),
                member.isUp(),
                member.silentSince(),
                announced == null ? null : announced.url(),
                member.matchIndex(),
                member.lastContactAt(),
                announced == null || announced.build().isEmpty() ? null : announced.build());
    }

    private static String role(LogStatus.Member member, @Nullable String leader) {
        return switch (member.role()) {
            case LISTENER -> "standby";
            case LEADER, FOLLOWER, CANDIDATE, JOINING, REMOVED, DOWN ->
                member.node().equals(leader) ? "leader" : "follower";
        };
    }
}
