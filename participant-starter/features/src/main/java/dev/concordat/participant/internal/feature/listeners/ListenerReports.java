package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.protocol.internal.ListenerReport.ListeningCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports calls whose listeners have run to the coordinators, where their initiators wait for that. Thread-safe. */
public final class ListenerReports implements Consumer<List<AwaitedScope>> {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerReports.class);

    private final Clusters clusters;
    private final Queue<Finished> unsent = new ConcurrentLinkedQueue<>();

    /** A waiting task sends all that is unsent, so one is enough. */
    private final ThreadPoolExecutor sender =
            DaemonThreads.pool(1, 1, DaemonThreads.named("concordat-listener-reports"));

    private record Finished(OwningCluster cluster, ListeningCall call) {}

    public ListenerReports(Clusters clusters) {
        this.clusters = clusters;
        sender.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    @Override
    public void accept(List<AwaitedScope> scopes) {
        List<Finished> finished = scopes.stream()
                .filter(AwaitedScope::isCommitted)
                .flatMap(awaited -> awaited.marker().stream()
                        .map(marker -> new Finished(
                                awaited.scope().cluster(),
                                new ListeningCall(awaited.scope().transaction().value(), marker.value()))))
                .distinct()
                .toList();
        if (unsent.addAll(finished)) {
            sender.execute(this::send);
        }
    }

    private void send() {
        Map<OwningCluster, List<ListeningCall>> byCluster = new HashMap<>();
        for (Finished next = unsent.poll(); next != null; next = unsent.poll()) {
            byCluster
                    .computeIfAbsent(next.cluster(), cluster -> new ArrayList<>())
                    .add(next.call());
        }
        byCluster.forEach((cluster, calls) -> {
            try {
                clusters.get(cluster).client().listeners().reportFinished(calls);
            } catch (RuntimeException e) {
                LOG.debug("Could not report that listeners have run, cluster={}", cluster.id(), e);
            }
        });
    }
}
