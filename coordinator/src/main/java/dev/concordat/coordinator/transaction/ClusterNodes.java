package dev.concordat.coordinator.transaction;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The coordinator nodes that have announced themselves, and the feature level at which all of them write.
 *
 * @param level the active level, which is never lowered. No log entry or snapshot needs a higher one
 * @param nodes the nodes by name
 */
public record ClusterNodes(int level, TreePMap<String, ClusterNode> nodes) {

    /** The level of a new cluster, until its first node has announced itself. */
    public static final int FIRST_LEVEL = 1;

    /** The level from which a turn of a saga can be cancelled alone, and a long saga can commit prepared branches. */
    static final int TURN_CANCELLATION_LEVEL = 12;

    /** The level from which every node can read summaries in a snapshot. */
    static final int SUMMARIES_LEVEL = 3;

    /** The level from which the summary of a saga keeps the detail of its abort. */
    static final int ABORT_DETAILS_LEVEL = 12;

    /**
     * The level from which tokens follow log time, an abort is retained while it holds locks, a holder passes waiters by
     * {@link LockBlockers} alone, and a transaction without an owner belongs to its decider.
     */
    static final int REVISED_LOCKS_LEVEL = 7;

    /** The level from which the log has labels, the names of steps, and operator actions with their results. */
    public static final int LABELS_LEVEL = 12;

    /** Maximum number of nodes, far above the size of a real cluster. */
    static final int MAX_NODES = 256;

    static final ClusterNodes NONE = new ClusterNodes(FIRST_LEVEL, TreePMap.empty());

    public ClusterNodes {
        if (level < FIRST_LEVEL) {
            throw new IllegalArgumentException("feature levels start at " + FIRST_LEVEL);
        }
    }

    /** Rebuilds the value from the contents of a snapshot. */
    public static ClusterNodes of(int level, Iterable<ClusterNode> announced) {
        ClusterNodes nodes = NONE.raisedTo(level);
        for (ClusterNode node : announced) {
            nodes = nodes.with(node);
        }
        return nodes;
    }

    public @Nullable ClusterNode find(String node) {
        return nodes.get(node);
    }

    boolean canCancelTurns() {
        return level >= TURN_CANCELLATION_LEVEL;
    }

    boolean hasRevisedLocks() {
        return level >= REVISED_LOCKS_LEVEL;
    }

    /** Whether {@link #LABELS_LEVEL} is active. */
    boolean hasLabels() {
        return level >= LABELS_LEVEL;
    }

    boolean hasCapacityFor(String node) {
        return nodes.containsKey(node) || nodes.size() < MAX_NODES;
    }

    ClusterNodes with(ClusterNode node) {
        return new ClusterNodes(level, nodes.plus(node.node(), node));
    }

    ClusterNodes without(String node) {
        return new ClusterNodes(level, nodes.minus(node));
    }

    ClusterNodes withoutNodes() {
        return new ClusterNodes(level, TreePMap.empty());
    }

    ClusterNodes raisedTo(int newLevel) {
        return new ClusterNodes(newLevel, nodes);
    }

    /** Returns the highest level that all given nodes are known to support, but at least the active level. */
    public int commonLevel(List<String> members) {
        int common = Integer.MAX_VALUE;
        for (String member : members) {
            ClusterNode existing = nodes.get(member);
            common = Math.min(common, existing == null ? level : existing.level());
        }
        return members.isEmpty() ? level : Math.max(level, common);
    }

    /** Returns those of the members that have announced themselves. */
    public List<String> announced(List<String> members) {
        return members.stream()
                .map(nodes::get)
                .filter(node -> node != null && node.hasAnnounced())
                .map(ClusterNode::node)
                .toList();
    }

    /** Returns the nodes that have announced a lower level than the given one. */
    public List<ClusterNode> announcedBelow(int requiredLevel) {
        return nodes.values().stream()
                .filter(node -> node.hasAnnounced() && node.level() < requiredLevel)
                .toList();
    }

    /** Explains why the given level is not active, and how to reach it. */
    public String explainBelow(int requiredLevel) {
        String outdated = announcedBelow(requiredLevel).stream()
                .map(node -> node.node() + " (version " + node.build() + ", up to level " + node.level() + ")")
                .collect(Collectors.joining(", "));
        return "the cluster is at feature level " + level + ", and level " + requiredLevel + " is required. "
                + (outdated.isEmpty()
                        ? "The level rises as soon as the nodes have announced themselves"
                        : "Upgrade " + outdated
                                + ", or remove a node that is gone with DELETE /v1/cluster/members/NODE");
    }
}
