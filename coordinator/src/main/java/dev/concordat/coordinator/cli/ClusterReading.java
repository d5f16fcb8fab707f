package dev.concordat.coordinator.cli;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What is seen of a cluster from outside.
 *
 * @param leader null if none is known
 * @param lostUntil decisions of transactions created up to then may be lost by a restore; null if there was none
 * @param activeLevel feature level in force; 0 if not looked at
 * @param builds of the nodes, with the feature level that each supports
 */
record ClusterReading(
        @Nullable String leader,
        long term,
        List<NodeReading> nodes,
        @Nullable Instant lostUntil,
        int activeLevel,
        Map<String, Build> builds) {

    ClusterReading {
        nodes = List.copyOf(nodes);
        builds = new TreeMap<>(builds);
    }

    /** What a node runs. */
    record Build(String build, int featureLevel) {}
}
