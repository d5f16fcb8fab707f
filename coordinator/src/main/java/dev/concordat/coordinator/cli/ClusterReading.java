package dev.concordat.coordinator.cli;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The externally visible state of a cluster.
 *
 * @param leader null if none is known
 * @param failureTolerance how many more voters may fail; negative if the majority is lost
 * @param lostUntil a restore may have lost the decisions of transactions created up to then; null if there was none
 * @param activeLevel the active feature level; 0 if it was not read
 * @param builds each node's version, with the feature level that it supports
 */
record ClusterReading(
        @Nullable String leader,
        long term,
        List<NodeReading> nodes,
        int failureTolerance,
        @Nullable Instant lostUntil,
        int activeLevel,
        Map<String, Build> builds) {

    ClusterReading {
        nodes = List.copyOf(nodes);
        builds = new TreeMap<>(builds);
    }

    /** A node's version and supported feature level. */
    record Build(String build, int featureLevel) {}
}
