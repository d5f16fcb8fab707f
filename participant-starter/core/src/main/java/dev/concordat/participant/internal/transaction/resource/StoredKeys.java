package dev.concordat.participant.internal.transaction.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.internal.ClusterIds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the keys inside the starter, which omit the default cluster, and those that resources store, which must survive
 * a change of the default. The standard cluster stays unnamed while it is the default, so that it matches the keys that are already stored.
 */
public record StoredKeys(Supplier<Clusters> clusters) {

    private static final Duration INQUIRY_TIMEOUT = Duration.ofSeconds(2);

    /** Whether the resource stores keys. The databases and TCC store the cluster id separately, and guards store nothing. */
    static boolean appliesTo(ParticipantResource resource) {
        return !(resource instanceof DefaultResource)
                && !resource.name().startsWith("tcc")
                && !resource.name().equals("guard");
    }

    static BranchKey stored(BranchKey key, String defaultCluster) {
        return key.cluster() != null || defaultCluster.equals(ClusterIds.STANDARD)
                ? key
                : withCluster(defaultCluster, key);
    }

    BranchKey stored(BranchKey key) {
        return stored(key, clusters.get().defaultCluster().id());
    }

    /** Returns the form that an instance with another version or configuration may have stored. */
    BranchKey alternative(BranchKey key) {
        return withCluster(null, key);
    }

    private static BranchKey withCluster(@Nullable String cluster, BranchKey key) {
        return new BranchKey(key.transaction(), key.branch(), cluster);
    }

    /** Returns the starter's key for a stored one; empty while its cluster cannot be determined. */
    Optional<BranchKey> resolve(BranchKey stored) {
        Clusters all = clusters.get();
        String defaultId = all.defaultCluster().id();
        if (stored.cluster() != null || defaultId.equals(ClusterIds.STANDARD)) {
            return Optional.of(defaultId.equals(stored.cluster()) ? withCluster(null, stored) : stored);
        }
        return ownerOfUnnamed(stored, all)
                .map(cluster -> cluster.asOwner(true).key(stored.transaction(), stored.branch()));
    }

    /**
     * A stored key without a cluster may belong to any cluster that was once the default. The wrong cluster would abort a committed branch, so all others must first deny a
     * commit. These inquiries decide nothing.
     */
    private static Optional<Cluster> ownerOfUnnamed(BranchKey key, Clusters all) {
        Cluster likelyOwner = all.find(ClusterIds.STANDARD).orElse(all.defaultCluster());
        List<Inquiry> inquiry =
                List.of(new Inquiry(key.transaction().value(), key.branch().value(), null, null));
        for (Cluster other : all.all()) {
            if (other.equals(likelyOwner)) {
                continue;
            }
            Optional<OutcomesResponse> response =
                    other.isConfirmed() ? other.client().outcomes(inquiry, INQUIRY_TIMEOUT) : Optional.empty();
            if (response.isEmpty()) {
                return Optional.empty();
            }
            if (response.get().outcomes().stream()
                    .anyMatch(found -> Outcome.fromWire(found.outcome()) == Outcome.COMMIT)) {
                return Optional.of(other);
            }
        }
        return Optional.of(likelyOwner);
    }
}
