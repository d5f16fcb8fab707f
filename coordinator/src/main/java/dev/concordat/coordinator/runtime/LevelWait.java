package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.ClusterNodes;
import java.time.Duration;
import java.util.function.Supplier;

/** Waits for the feature level, which a new cluster raises a moment after its first election. */
final class LevelWait {

    /** Less than the 2 s that the starter gives a registration. */
    private static final Duration LIMIT = Duration.ofMillis(800);

    private static final Duration STEP = Duration.ofMillis(20);

    private LevelWait() {}

    /**
     * Waits briefly, and returns whether the level is active. Returns immediately if a node is known to run a version
     * that does not support it.
     */
    static boolean reaches(int level, Supplier<ClusterNodes> applied) {
        long end = System.nanoTime() + LIMIT.toNanos();
        for (ClusterNodes nodes = applied.get(); nodes.level() < level; nodes = applied.get()) {
            if (System.nanoTime() - end > 0 || nodes.nodes().values().stream().anyMatch(node -> node.level() < level)) {
                return false;
            }
            try {
                Thread.sleep(STEP);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
