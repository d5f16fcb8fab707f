package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.protocol.internal.EnumNames;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The condition that this node reports to health probes.
 *
 * @param detail a human-readable explanation
 */
record NodeCondition(Kind kind, String detail) {

    /** The number of unapplied entries above which this node's responses are too stale to be useful. */
    static final long MAX_APPLY_LAG = 1_000;

    enum Kind {
        READY,
        /** The node is waiting to be added to a cluster, or was removed from it. */
        NOT_A_MEMBER,
        /** Its log is being opened, replayed or closed. */
        STARTING,
        /** No leader is known, or the known one is unreachable or cannot commit. */
        NO_LEADER,
        /** The node is far behind the cluster's commit index. */
        CATCHING_UP,
        /** The feature level is below the floor, so requests that write are rejected. */
        LEVEL_TOO_LOW,
        /**
         * New transactions cannot begin for a while, because they would be indistinguishable from those lost in a
         * restore.
         */
        RESTORED,
        /** Its disk or memory is nearly full, or its log is stuck. */
        SICK;

        String wireName() {
            return EnumNames.wireForm(this);
        }
    }

    /**
     * Determines the condition.
     *
     * @param lostUntil ids created up to this time may have been decided by a cluster that was lost
     * @param now this node's time
     */
    static NodeCondition of(LogStatus status, NodeVitals vitals, ClusterNodes nodes, Instant lostUntil, Instant now) {
        @Nullable String stuck = vitals.stuckReason();
        if (stuck != null) {
            return new NodeCondition(Kind.SICK, "log: " + stuck);
        }
        if (status.role() == LogStatus.RaftRole.JOINING) {
            return new NodeCondition(
                    Kind.NOT_A_MEMBER,
                    "this node is not a member yet: add it by PUT /v1/cluster/members/" + status.node()
                            + " on a member");
        }
        if (status.role() == LogStatus.RaftRole.REMOVED) {
            return new NodeCondition(
                    Kind.NOT_A_MEMBER,
                    "this node was removed from its cluster and can be shut down: a replacement needs another"
                            + " concordat.node-id and an empty concordat.data-dir");
        }
        if (status.role() == LogStatus.RaftRole.DOWN) {
            return new NodeCondition(Kind.STARTING, "this node's log is starting or stopping");
        }
        if (status.leader() == null || status.role() == LogStatus.RaftRole.CANDIDATE) {
            return new NodeCondition(
                    Kind.NO_LEADER,
                    "no leader is known: nothing can be decided until a majority of the nodes can talk to each other");
        }
        if (status.role() == LogStatus.RaftRole.LEADER && !status.ready()) {
            return new NodeCondition(Kind.STARTING, "this node is the leader and is still applying earlier entries");
        }
        if (vitals.applyLag() > MAX_APPLY_LAG) {
            return new NodeCondition(
                    Kind.CATCHING_UP, vitals.applyLag() + " committed entries are not applied here yet");
        }
        if (status.role() == LogStatus.RaftRole.LEADER && vitals.isCommitStalled()) {
            return new NodeCondition(
                    Kind.NO_LEADER,
                    "this node is the leader but cannot commit, because no majority acknowledges its entries; it"
                            + " reconnects to its followers and steps down if that does not help");
        }
        if (status.role() != LogStatus.RaftRole.LEADER && !vitals.isLeaderConfirmed()) {
            return new NodeCondition(
                    Kind.NO_LEADER,
                    "the leader " + status.leader() + " does not confirm reads of this node: it is unreachable, cannot"
                            + " commit, or its entries do not arrive here");
        }
        if (nodes.level() < FeatureLevels.FLOOR) {
            return new NodeCondition(Kind.LEVEL_TOO_LOW, nodes.explainBelow(FeatureLevels.FLOOR));
        }
        if (!now.isAfter(lostUntil)) {
            return new NodeCondition(
                    Kind.RESTORED,
                    "the cluster was restored from a backup: until " + lostUntil + ", in "
                            + (Duration.between(now, lostUntil).toSeconds() + 1)
                            + " s, a new transaction could not be distinguished from those that were lost, so none is"
                            + " begun or committed; earlier ones are completed");
        }
        NodeVitals.@Nullable Disk disk = vitals.disk();
        if (disk != null && disk.low()) {
            return new NodeCondition(Kind.SICK, "disk: " + disk.explanation() + ", so no new work is accepted");
        }
        NodeVitals.@Nullable Heap heap = vitals.heap();
        return heap != null && heap.low()
                ? new NodeCondition(Kind.SICK, "memory: " + heap.explanation() + "; no new work is accepted")
                : new NodeCondition(Kind.READY, "serves all requests");
    }
}
