package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.cluster.Cluster;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.fence.FencePurge;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Purges the fence tables and checks the slot capacity, on a thread of its own so that neither delays recovery. Databases
 * that are reached after the start are picked up as they appear.
 */
public final class DatabaseMaintenance implements SmartLifecycle {

    private static final Duration TICK = Duration.ofMillis(100);

    /** Delays the first purge so that it does not compete with recovery and the first requests. */
    private static final Duration FIRST_PURGE = Duration.ofSeconds(3);

    private final DataSourceRegistry dataSources;
    private final SlotCapacity capacity;
    private final @Nullable BiFunction<ParticipatingDatabase, Cluster, FencePurge> purges;
    private final Clusters clusters;
    private @Nullable BackgroundWork work;

    /** The rows of one cluster in one database. */
    private record PurgeTarget(ParticipatingDatabase database, Cluster cluster) {}

    private record Scheduled(FencePurge purge, long dueNanos) {

        static Scheduled after(Duration pause, FencePurge purge) {
            return new Scheduled(purge, System.nanoTime() + pause.toNanos());
        }
    }

    /** {@code purges} is null if purging is switched off. */
    public DatabaseMaintenance(
            DataSourceRegistry dataSources,
            SlotCapacity capacity,
            Clusters clusters,
            @Nullable BiFunction<ParticipatingDatabase, Cluster, FencePurge> purges) {
        this.clusters = clusters;
        this.dataSources = dataSources;
        this.capacity = capacity;
        this.purges = purges;
    }

    @Override
    public synchronized void start() {
        if (work == null) {
            checkCapacity();
            work = new BackgroundWork(1);
            work.repeat("check max_prepared_transactions", Duration.ofSeconds(5), this::checkCapacity);
            if (purges != null) {
                Map<PurgeTarget, Scheduled> schedule = new HashMap<>();
                work.repeat("purge the fence tables", TICK, () -> purge(schedule, purges));
            }
        }
    }

    private synchronized void checkCapacity() {
        capacity.check(dataSources.entries());
    }

    private void purge(
            Map<PurgeTarget, Scheduled> schedule, BiFunction<ParticipatingDatabase, Cluster, FencePurge> factory) {
        List<ParticipatingDatabase> databases = dataSources.entries().stream()
                .map(DatabaseEntry::database)
                .filter(database -> database.metadata()
                        .filter(metadata -> !metadata.standby())
                        .isPresent())
                .toList();
        List<PurgeTarget> targets = databases.stream()
                .flatMap(database -> clusters.all().stream()
                        .filter(Cluster::isConfirmed)
                        .map(cluster -> new PurgeTarget(database, cluster)))
                .toList();
        schedule.keySet().retainAll(targets);
        for (PurgeTarget target : targets) {
            Scheduled next = schedule.get(target);
            if (next == null) {
                FencePurge purge = factory.apply(target.database(), target.cluster());
                schedule.put(target, Scheduled.after(Collections.min(List.of(FIRST_PURGE, purge.interval())), purge));
            } else if (System.nanoTime() - next.dueNanos() >= 0) {
                schedule.put(target, Scheduled.after(next.purge().step(), next.purge()));
            }
        }
    }

    @Override
    public synchronized void stop() {
        if (work != null) {
            work.close();
            work = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return work != null;
    }
}
