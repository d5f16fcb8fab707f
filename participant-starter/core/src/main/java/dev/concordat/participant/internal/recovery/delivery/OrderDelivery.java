package dev.concordat.participant.internal.recovery.delivery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.recovery.Lease;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.initiator.OwnBranches;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.protocol.ParticipantName;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages the delivery of phase-two orders to this instance, with a lease and polls at each coordinator cluster. Each object
 * serves one start and one stop. Thread-safe.
 */
public final class OrderDelivery {

    private final Settings settings;
    private final Clusters clusters;
    private final Function<Cluster, ClusterDelivery> factory;
    private final ClusterDelivery defaultDelivery;
    private final Map<String, ClusterDelivery> byCluster = new ConcurrentHashMap<>();
    private volatile Runnable unsubscribe = () -> {};

    /**
     * The identity and timing of this instance.
     *
     * @param names the instance names under which it registers
     * @param channel the name of this process, under which it polls and holds transactions open
     * @param drain how long a shutdown waits for prepared branches at most
     */
    public record Settings(
            ParticipantName participant, List<String> names, String channel, Duration leaseInterval, Duration drain) {}

    /**
     * The delivery state, for the health indicator.
     *
     * @param mode {@code polling} or {@code unregistered}
     * @param misconfigured whether the problem needs a change of settings; an outage of the coordinators does not
     */
    public record Status(String mode, @Nullable String problem, boolean misconfigured) {}

    public OrderDelivery(
            Settings settings,
            Clusters clusters,
            Function<Cluster, Lease> leases,
            ResourceRegistry resources,
            PhaseTwo phaseTwo,
            @Nullable CutOrders cuts,
            ObservationRegistry observations) {
        this.settings = settings;
        this.clusters = clusters;
        this.factory = cluster ->
                new ClusterDelivery(settings, leases.apply(cluster), cluster, resources, phaseTwo, cuts, observations);
        this.defaultDelivery = factory.apply(clusters.defaultCluster());
        byCluster.put(clusters.defaultCluster().id(), defaultDelivery);
    }

    /** Registers this instance in the background at each cluster, also at those that are added later, and keeps renewing its leases. */
    public void start() {
        unsubscribe = clusters.subscribe(cluster -> byCluster
                .computeIfAbsent(cluster.id(), id -> factory.apply(cluster))
                .start());
    }

    /** Renews the leases in the background now, because their terms have changed. */
    public void renewAsync() {
        byCluster.values().forEach(ClusterDelivery::renewAsync);
    }

    /** Renews a lease on the calling thread, for a branch that is about to begin while the instance is not registered at its cluster. */
    public void renewForBranch(OwningCluster cluster) {
        ClusterDelivery delivery = cluster.isDefault() ? defaultDelivery : byCluster.get(cluster.id());
        if (delivery != null) {
            delivery.renewForBranch();
        }
    }

    /** Records that a branch has been waiting for its order for a while. */
    public void onOrderOverdue(Cluster cluster) {
        Optional.ofNullable(byCluster.get(cluster.id())).ifPresent(ClusterDelivery::onOrderOverdue);
    }

    /**
     * Returns why a cluster rejects this instance's databases; null if none does, or none has responded yet.
     *
     * @param timeout how long to keep trying, because the other instance may be dead with a lease that has not expired
     */
    public @Nullable String awaitPersistentConflict(Duration timeout) throws InterruptedException {
        for (ClusterDelivery delivery : byCluster.values()) {
            String conflict = delivery.awaitPersistentConflict(timeout);
            if (conflict != null) {
                return conflict;
            }
        }
        return null;
    }

    /** Notes that this instance is about to request the commit of a transaction with these branches of its own. */
    public OwnBranches.Commit beforeCommit(List<BranchKey> ownBranches) {
        String cluster = ownBranches.get(0).cluster();
        ClusterDelivery delivery = cluster == null ? defaultDelivery : byCluster.getOrDefault(cluster, defaultDelivery);
        return delivery.beforeCommit(ownBranches);
    }

    /** Returns the mode at the default cluster, with the problems at all of them. */
    public Status status() {
        Status defaultStatus = defaultDelivery.status();
        if (!clusters.hasMultiple()) {
            return defaultStatus;
        }
        List<String> problems = new ArrayList<>();
        boolean misconfigured = false;
        for (Map.Entry<String, ClusterDelivery> entry : new TreeMap<>(byCluster).entrySet()) {
            Status status = entry.getValue().status();
            if (status.problem() != null) {
                problems.add("cluster " + entry.getKey() + ": " + status.problem());
                misconfigured |= status.misconfigured();
            }
        }
        return new Status(defaultStatus.mode(), problems.isEmpty() ? null : String.join("; ", problems), misconfigured);
    }

    /** Waits for the prepared branches. The clusters share one time limit. */
    public void drain() {
        long deadline = System.nanoTime() + settings.drain().toNanos();
        byCluster
                .values()
                .forEach(delivery -> delivery.drain(Duration.ofNanos(Math.max(0, deadline - System.nanoTime()))));
    }

    /** Drains, deregisters and stops polling. */
    public void stop() {
        unsubscribe.run();
        drain();
        byCluster.values().forEach(ClusterDelivery::stop);
    }
}
