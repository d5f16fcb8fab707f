package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.ReservedNames;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.problem.Problem;
import java.time.Duration;
import java.util.List;
import org.springframework.stereotype.Component;

/**
 * Stores each node's client URL and supported feature level in the replicated state, because the log knows the other
 * nodes only by their Raft addresses. Thread-safe. Methods that write block, and throw the exceptions documented in
 * {@link Coordinator}.
 */
@Component
final class NodeUrls {

    /** A lease duration that is effectively permanent. */
    private static final Duration PERMANENT_LEASE = Duration.ofDays(36_500);

    /** The placeholder for an instance's URL in the directory entry of a removed node. */
    private static final String REMOVED_MARKER = "removed";

    private final Coordinator coordinator;

    NodeUrls(Coordinator coordinator) {
        this.coordinator = coordinator;
    }

    /** Announces this node, unless the state already has exactly this entry. */
    void announce(ClusterNode self) {
        // Check the local state first, which is immediate. Read an up-to-date state only if that differs.
        if (!self.equals(coordinator.applied().nodes().find(self.node()))
                && !self.equals(coordinator.read().nodes().find(self.node()))) {
            coordinator.announce(self);
        }
    }

    /** Stores another node's URL until that node announces itself, and keeps its feature level and version. */
    void set(String node, String url) {
        CoordinatorState state = coordinator.read();
        ClusterNode existing = state.nodes().find(node);
        if (existing == null || !existing.url().equals(url)) {
            coordinator.announce(
                    existing == null
                            ? ClusterNode.unannounced(node, url, state.nodes().level())
                            : new ClusterNode(node, url, existing.level(), existing.build()));
        }
    }

    /** Records that the node is removed and must not rejoin. */
    void markRemoved(String node) {
        if (!isRemoved(node)
                && !(coordinator.register(new Command.Register(
                                ReservedNames.REMOVED_NODES, node, REMOVED_MARKER, PERMANENT_LEASE))
                        instanceof Reply.Leased)) {
            throw Problem.MEMBERSHIP_CONFLICT.because(
                    "Nothing was changed: the directory is full, so it cannot record that "
                            + node + " must not rejoin. Deregister instances that no longer exist, with DELETE"
                            + " /v1/participants/NAME/instances/INSTANCE.");
        }
    }

    /** Deletes the entries that removed nodes have left behind. */
    void forgetRemoved(List<String> members) {
        CoordinatorState state = coordinator.applied();
        state.nodes().nodes().values().stream()
                .map(ClusterNode::node)
                .filter(node ->
                        !members.contains(node) && state.directory().find(ReservedNames.REMOVED_NODES, node) != null)
                .forEach(coordinator::forgetNode);
    }

    /** Whether an up-to-date state records the node as removed. */
    boolean isRemoved(String node) {
        return coordinator.read().directory().find(ReservedNames.REMOVED_NODES, node) != null;
    }
}
