package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.ClusterNodes;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The request contains data that not every node of the cluster can read yet. It had and will have no effect, and may be
 * retried when all nodes run a newer version.
 */
public final class LevelTooLowException extends RuntimeException {

    private LevelTooLowException(String message) {
        super(message);
    }

    /**
     * Returns the exception for branches that may not be written yet, or null if they may. Its message names the nodes
     * that hold the level back. The level never falls, so branches that pass this check are still valid when they reach
     * the log.
     *
     * @param nodes the nodes as they announced themselves
     */
    static @Nullable LevelTooLowException refusalOf(List<BranchSpec> branches, ClusterNodes nodes) {
        int requiredLevel = FeatureLevels.neededBy(branches);
        return requiredLevel > nodes.level() ? of("A branch that names its instance", requiredLevel, nodes) : null;
    }

    static LevelTooLowException of(String feature, int requiredLevel, ClusterNodes nodes) {
        List<ClusterNode> outdated = nodes.nodes().values().stream()
                .filter(node -> node.level() < requiredLevel)
                .toList();
        String remedy = outdated.isEmpty()
                ? "The level rises automatically shortly after the last node has started: retry the request."
                : "Upgrade " + describe(outdated) + ", and retry the request.";
        return new LevelTooLowException(feature + " needs feature level " + requiredLevel
                + ", and the cluster is at level " + nodes.level() + ". " + remedy);
    }

    private static String describe(List<ClusterNode> outdated) {
        return outdated.stream()
                .map(node -> "node " + node.node() + " (build " + node.build() + ", up to level " + node.level() + ")")
                .collect(Collectors.joining(", "));
    }
}
