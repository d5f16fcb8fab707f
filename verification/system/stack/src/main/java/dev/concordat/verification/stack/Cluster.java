package dev.concordat.verification.stack;

import dev.concordat.sample.driver.LeaderLookup;
import dev.concordat.verification.support.JavaProcess;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Queries coordinators for the status of their cluster. Thread-safe. */
public final class Cluster {

    private final LeaderLookup lookup;
    private final List<JavaProcess> nodes;

    /** Creates a client for the given nodes, some of which may be down. */
    public Cluster(List<JavaProcess> nodes) {
        this(nodes, "none");
    }

    /** Creates a client that authenticates with the given bearer token. */
    public Cluster(List<JavaProcess> nodes, String token) {
        this.nodes = List.copyOf(nodes);
        this.lookup = new LeaderLookup(Map.of("Authorization", "Bearer " + token));
    }

    /** Returns the leader as reported by any running node, or empty during an election. */
    public Optional<JavaProcess> leader() {
        return nodes.stream()
                .filter(JavaProcess::isAlive)
                .flatMap(node -> lookup.reportedBy(node.url()).stream())
                .flatMap(name -> nodes.stream()
                        .filter(node -> node.isAlive() && node.name().equals(name)))
                .findFirst();
    }
}
