package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.GateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Takes cuts at the default cluster, while the gates of all other clusters are closed. Thread-safe. */
final class Cuts {

    /** A gate may expire while the request for the cut is queued. */
    private static final int MAX_ATTEMPTS = 3;

    private final Clusters clusters;

    public Cuts(Clusters clusters) {
        this.clusters = clusters;
    }

    /**
     * Takes a cut, which the caller must release.
     *
     * @throws SnapshotUnavailableException if a cluster rejects it or does not respond
     */
    public CutView take(CutRequest request) {
        try {
            for (int attempt = 1; ; attempt++) {
                List<String> brokenGates = new ArrayList<>();
                CutView cut = takeBehindGates(request, brokenGates);
                Optional<String> copies = ServerCopies.findIn(cut.snapshots());
                if (brokenGates.isEmpty() && copies.isEmpty()) {
                    return cut;
                }
                release(cut);
                if (copies.isPresent()) {
                    throw new SnapshotUnavailableException(copies.get(), null);
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw new SnapshotUnavailableException(String.join("; ", brokenGates), null);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SnapshotUnavailableException("the thread was interrupted", e);
        }
    }

    private CutView takeBehindGates(CutRequest request, List<String> brokenGates) throws InterruptedException {
        Map<CutClient, CutClient.Gate> gates = new LinkedHashMap<>();
        try {
            for (CutClient other : otherClusters()) {
                gates.put(other, other.closeGate(request.participants()));
            }
            List<GateView> views =
                    gates.values().stream().map(CutClient.Gate::view).toList();
            return defaultCluster()
                    .take(new CutRequest(
                            request.participants(),
                            request.timeout(),
                            request.pin(),
                            views.isEmpty() ? null : views,
                            null));
        } finally {
            gates.forEach((other, gate) -> other.openGate(gate).ifPresent(brokenGates::add));
        }
    }

    /** Sorted, so that concurrent readers queue at the same cluster before they pause any other. */
    private List<CutClient> otherClusters() {
        return clusters.all().stream()
                .skip(1)
                .sorted(Comparator.comparing(Cluster::id))
                .map(cluster -> new CutClient(cluster.client()))
                .toList();
    }

    private CutClient defaultCluster() {
        return new CutClient(clusters.defaultCluster().client());
    }

    /** Releases a cut in the background. */
    public void release(CutView cut) {
        defaultCluster().release(cut.cut());
    }
}
