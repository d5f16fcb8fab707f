package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.protocol.internal.Sleep;
import java.time.Duration;
import java.util.function.Supplier;

/** Waits for the feature level, which a new cluster raises a moment after its first election. */
final class LevelWait {

    /** Less than the 2 s that the starter gives a registration. */
    private static final Duration TIMEOUT = Duration.ofMillis(800);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private LevelWait() {}

    /**
     * Waits briefly, and returns whether the level is active. Returns immediately if a node is known to run a version
     * that does not support it.
     */
    static boolean await(int level, Supplier<ClusterNodes> currentNodes) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (ClusterNodes nodes = currentNodes.get(); nodes.level() < level; nodes = currentNodes.get()) {
            if (System.nanoTime() - deadline > 0
                    || nodes.nodes().values().stream().anyMatch(node -> node.level() < level)
                    || !Sleep.unlessInterrupted(POLL_INTERVAL)) {
                return false;
            }
        }
        return true;
    }
}
