package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.protocol.internal.Sleep;
import java.time.Duration;
import java.util.function.Supplier;

/** Waits for the feature level, which a new cluster raises a moment after its first election. */
final class LevelWait {

    /** Less than the 2 s that the starter gives a registration, so that it learns which member holds the level back. */
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private LevelWait() {}

    /**
     * Waits, and returns whether the level is active. It waits briefly even if a node has announced an older version,
     * because that node may just have been upgraded.
     *
     * @param leaderTimeout extends the wait while the cluster is rising to the floor, because an election may interrupt the
     *     writes that raise the level
     */
    static boolean await(int level, Supplier<ClusterNodes> currentNodes, Duration leaderTimeout) {
        long start = System.nanoTime();
        for (ClusterNodes nodes = currentNodes.get(); nodes.level() < level; nodes = currentNodes.get()) {
            Duration limit = isRisingToFloor(nodes) ? TIMEOUT.plus(leaderTimeout) : TIMEOUT;
            if (System.nanoTime() - start > limit.toNanos() || !Sleep.unlessInterrupted(POLL_INTERVAL)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isRisingToFloor(ClusterNodes nodes) {
        return nodes.level() < FeatureLevels.FLOOR
                && nodes.announcedBelow(FeatureLevels.FLOOR).isEmpty();
    }
}
