package dev.concordat.participant.internal.coordinator.cluster;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.ClusterState;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;

/** One coordinator cluster as this service sees it: its client, its share, and whether it accepts work. Thread-safe. */
public final class Cluster {

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final Duration CHECK_BUDGET = Duration.ofMillis(1_500);

    /** A cluster that responds to checks may still reject commits, for example when it is overloaded. */
    private static final Duration FAILURE_BACKOFF = Duration.ofSeconds(2);

    private final String id;
    private final boolean isDefault;
    private final SingletonSupplier<CoordinatorClient> client;
    private volatile ClusterShare clusterShare = ClusterShare.DEFAULT;
    private volatile Status status = Status.UNCHECKED;
    private volatile long failedAt = System.nanoTime() - FAILURE_BACKOFF.toNanos();

    private enum Status {
        /** It has never responded. */
        UNCHECKED,
        AVAILABLE,
        UNAVAILABLE,
        /** Its URLs lead to a cluster with another id. */
        MISCONFIGURED
    }

    /** The client is created at its first use. */
    Cluster(String id, boolean isDefault, Supplier<CoordinatorClient> client) {
        this.id = id;
        this.isDefault = isDefault;
        this.client = SingletonSupplier.of(client);
    }

    public String id() {
        return id;
    }

    public CoordinatorClient client() {
        return client.obtain();
    }

    /** Returns this cluster as the owner of transactions; {@code namedInHeaders} is whether their headers name it. */
    public OwningCluster asOwner(boolean namedInHeaders) {
        return new OwningCluster(id, isDefault, namedInHeaders);
    }

    /** Whether this cluster decides the branch. */
    public boolean owns(BranchKey branch) {
        return asOwner(true).owns(branch);
    }

    /**
     * Whether the nodes may be taken for this cluster. Another cluster would respond {@code abort} to an inquiry about a committed
     * transaction. The default cluster counts as confirmed until a check shows otherwise.
     */
    public boolean isConfirmed() {
        Status current = status;
        return current != Status.MISCONFIGURED && (isDefault || current != Status.UNCHECKED);
    }

    /** Records that a request for a decision failed, so that new transactions go elsewhere for a while. */
    public void recordFailure() {
        failedAt = System.nanoTime();
    }

    boolean isMisconfigured() {
        return status == Status.MISCONFIGURED;
    }

    boolean isAvailable() {
        return status == Status.AVAILABLE && System.nanoTime() - failedAt >= FAILURE_BACKOFF.toNanos();
    }

    ClusterShare share() {
        return clusterShare;
    }

    void setShare(ClusterShare newShare) {
        if (!newShare.equals(clusterShare)) {
            LOG.info(
                    "Set the share of a coordinator cluster, cluster={}, weight={}, draining={}",
                    id,
                    newShare.weight(),
                    newShare.draining());
        }
        clusterShare = newShare;
    }

    /** Requests the cluster's state. Blocks, and is called by one thread at a time. */
    void check() {
        Status previous = status;
        ClusterState state = client().clusterState().state(CHECK_BUDGET).orElse(null);
        if (state == null) {
            status = previous == Status.AVAILABLE ? Status.UNAVAILABLE : previous;
        } else if (!state.id().equals(id)) {
            status = Status.MISCONFIGURED;
            if (previous != Status.MISCONFIGURED) {
                LOG.error(
                        "The URLs of a cluster lead to another one, so it is not used. Correct them, cluster={}, found={}",
                        id,
                        state.id());
            }
        } else {
            status = state.acceptsTransactions() ? Status.AVAILABLE : Status.UNAVAILABLE;
        }
        if (status != previous && status == Status.AVAILABLE) {
            LOG.info("A coordinator cluster is available, cluster={}", id);
        } else if (status != previous && status == Status.UNAVAILABLE) {
            LOG.warn("A coordinator cluster is unavailable, so new transactions use the others, cluster={}", id);
        }
    }

    /** Describes the state for the health endpoint. */
    String describe() {
        ClusterShare current = clusterShare;
        String state =
                status == Status.UNCHECKED ? "unreachable" : status.name().toLowerCase(Locale.ROOT);
        return state + (current.draining() ? ", draining" : ", weight " + current.weight());
    }
}
