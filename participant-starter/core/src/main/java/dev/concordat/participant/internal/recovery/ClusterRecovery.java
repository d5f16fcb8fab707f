package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the in-doubt branches of all clusters, each at the cluster that its key names. A branch of a cluster that this service
 * does not use is reported and left prepared, because no other cluster knows its outcome. One thread runs it.
 */
public final class ClusterRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterRecovery.class);

    private final Clusters clusters;
    private final ResourceRegistry resources;
    private final Function<Cluster, InDoubtResolver> factory;
    private final Map<String, Lane> lanes = new HashMap<>();
    private final Duration grace;
    private Consumer<Cluster> onLate = cluster -> {};
    private volatile Map<String, Long> unconfigured = Map.of();

    private record Lane(InDoubtResolver resolver, AtomicBoolean busy) {}

    /** Creates the recovery of branches that have waited at least {@code grace}. */
    public ClusterRecovery(
            ParticipantName participant,
            ResourceRegistry resources,
            Clusters clusters,
            PhaseTwo phaseTwo,
            Duration grace) {
        this.clusters = clusters;
        this.resources = resources;
        this.grace = grace;
        this.factory = cluster -> new InDoubtResolver(participant, cluster, phaseTwo, grace);
    }

    /** Sets the listener for a branch whose order is overdue, before the first round. */
    public void setOverdueListener(Consumer<Cluster> listener) {
        onLate = listener;
    }

    /** Runs one round. With several clusters, each gets its own thread, so that an unreachable one delays no other. */
    public void run() {
        List<RecoveryPlan.WaitingBranch> inDoubt = InDoubtResolver.listInDoubt(resources);
        reportUnconfigured(inDoubt);
        for (Cluster cluster : clusters.all()) {
            Lane lane =
                    lanes.computeIfAbsent(cluster.id(), id -> new Lane(factory.apply(cluster), new AtomicBoolean()));
            if (!lane.busy().compareAndSet(false, true)) {
                continue;
            }
            if (clusters.hasMultiple() && inDoubt.stream().anyMatch(branch -> cluster.owns(branch.branch()))) {
                DaemonThreads.start(
                        "concordat-recovery-" + cluster.id(),
                        () -> BackgroundWork.runSafely("resolve branches in doubt", () -> run(cluster, lane, inDoubt)));
            } else {
                run(cluster, lane, inDoubt);
            }
        }
    }

    private void run(Cluster cluster, Lane lane, List<RecoveryPlan.WaitingBranch> inDoubt) {
        try {
            lane.resolver().run(inDoubt, () -> onLate.accept(cluster));
        } finally {
            lane.busy().set(false);
        }
    }

    /** Young branches are skipped: while a cluster is being added, other instances prepare and finish its branches. */
    private void reportUnconfigured(List<RecoveryPlan.WaitingBranch> inDoubt) {
        Map<String, Long> counts = new TreeMap<>();
        for (RecoveryPlan.WaitingBranch waitingBranch : inDoubt) {
            String cluster = waitingBranch.branch().cluster();
            if (cluster != null
                    && !clusters.containsOwnerOf(waitingBranch.branch())
                    && waitingBranch.age().compareTo(grace) >= 0
                    && counts.merge(cluster, 1L, Long::sum) == 1
                    && !unconfigured.containsKey(cluster)) {
                LOG.error(
                        "Branches are prepared for a coordinator cluster that this service does not use. They keep their locks until"
                                + " an instance that uses it finishes them, cluster={}, first={}, remedy={}",
                        cluster,
                        waitingBranch.branch(),
                        "set concordat.coordinator.clusters." + cluster + ".urls, with draining=true");
            }
        }
        unconfigured = counts;
    }

    /** Describes the clusters by their ids, including unconfigured ones with branches; empty if there is only the default. Thread-safe. */
    public Map<String, String> describeClusters() {
        Map<String, String> states = new LinkedHashMap<>(clusters.describe());
        unconfigured.forEach((id, count) -> states.put(id, "not configured, prepared branches: " + count));
        return states.size() == 1 ? Map.of() : states;
    }
}
