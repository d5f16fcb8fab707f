package dev.concordat.verification.benchmark.coordinator;

import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.failover.AckingParticipant;
import dev.concordat.verification.support.WarmUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Measures the commits per second of a cluster, with about 64 commits in flight, batched as the starter batches them. */
public final class Throughput {

    private static final int CALLERS = 4;
    private static final int BATCH = 16;

    private Throughput() {}

    /** Sends the commits to the leader, as the starter does. */
    public static void measure(String name, Coordinators cluster, Settings settings, Duration warmUp, Report report)
            throws InterruptedException {
        measure(name, cluster.processes(), List.of(cluster.leaderPort()), settings, warmUp, report);
    }

    /** Warms the nodes up, spreading the callers over the ports, and reports the median slice. */
    static void measure(
            String name,
            Collection<ProcessHandle> nodes,
            List<Integer> ports,
            Settings settings,
            Duration warmUp,
            Report report)
            throws InterruptedException {
        // Every node needs the same number of callers.
        int callers = Math.ceilDiv(CALLERS, ports.size()) * ports.size();
        int batch = Math.ceilDiv(CALLERS * BATCH, callers);
        try (AckingParticipant bank = new AckingParticipant()) {
            CommitLoad load = new CommitLoad(nodes, bank.url(), settings.slice());
            boolean warm = new WarmUp(warmUp)
                    .run(name, nodes, () -> load.batched(callers, batch, ports).rate());
            List<CommitLoad.Result> results = new ArrayList<>();
            for (int round = 0; round < settings.rounds(); round++) {
                results.add(load.batched(callers, batch, ports));
            }
            results.sort(Comparator.comparingDouble(CommitLoad.Result::rate));
            report.add("- " + name + ": " + results.get(results.size() / 2).describe()
                    + (warm ? "" : "; warm-up did not converge"));
        }
    }
}
