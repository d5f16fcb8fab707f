package dev.concordat.test.internal;

import dev.concordat.participant.autoconfigure.ConcordatConnectionDetails;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The coordinator of one application context. Cached contexts often share a database and a participant name, so each
 * gets its own cluster id, which keeps it from recovering the branches of another.
 */
final class ContextCoordinator implements ConcordatConnectionDetails, AutoCloseable {

    private static final Set<String> CLUSTERS_IN_USE = ConcurrentHashMap.newKeySet();

    private final InMemoryCoordinator coordinator;
    private final String suffix;

    /** The ids are not random, so that the next run recovers what a killed run left in a database. */
    ContextCoordinator(String configuredCluster) {
        String cluster = configuredCluster;
        for (int number = 2; !CLUSTERS_IN_USE.add(cluster); number++) {
            cluster = configuredCluster + "-" + number;
        }
        coordinator = new InMemoryCoordinator(cluster);
        suffix = cluster.substring(configuredCluster.length());
    }

    /** Returns what distinguishes this context from the other live ones; empty for the first. */
    String suffix() {
        return suffix;
    }

    InMemoryCoordinator coordinator() {
        return coordinator;
    }

    @Override
    public List<URI> getUrls() {
        return List.of(coordinator.url());
    }

    @Override
    public String getClusterId() {
        return coordinator.cluster();
    }

    @Override
    public void close() {
        coordinator.close();
        CLUSTERS_IN_USE.remove(coordinator.cluster());
    }
}
