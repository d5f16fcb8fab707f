package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.jdbc.purge.PurgeSource;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Purges the fence tables and checks the slot capacity, on a thread of its own so that neither delays recovery. Databases
 * that are reached after the start are picked up as they appear.
 */
public final class DatabaseMaintenance implements SmartLifecycle, PurgeSource {

    /** Delays the first purge so that it does not compete with recovery and the first requests. */
    private static final Duration FIRST_PURGE = Duration.ofSeconds(3);

    private final DataSourceRegistry dataSources;
    private final SlotCapacity capacity;
    private final @Nullable BiFunction<ParticipatingDatabase, Cluster, List<Purge<?>>> factory;
    private final Map<PurgeTarget, List<Purge<?>>> purges = new ConcurrentHashMap<>();
    private final Clusters clusters;
    private @Nullable BackgroundWork work;

    /** The rows of one cluster in one database. */
    private record PurgeTarget(ParticipatingDatabase database, Cluster cluster) {}

    /** {@code factory} is null if purging is switched off. */
    public DatabaseMaintenance(
            DataSourceRegistry dataSources,
            SlotCapacity capacity,
            Clusters clusters,
            @Nullable BiFunction<ParticipatingDatabase, Cluster, List<Purge<?>>> factory) {
        this.clusters = clusters;
        this.dataSources = dataSources;
        this.capacity = capacity;
        this.factory = factory;
    }

    @Override
    public synchronized void start() {
        if (work == null) {
            checkCapacity();
            work = new BackgroundWork(1);
            work.repeat("check max_prepared_transactions", Duration.ofSeconds(5), this::checkCapacity);
            if (factory != null) {
                work.repeat("purge the fence tables", Purge.TICK, () -> purge(factory));
            }
        }
    }

    private synchronized void checkCapacity() {
        capacity.check(dataSources.entries());
    }

    private void purge(BiFunction<ParticipatingDatabase, Cluster, List<Purge<?>>> create) {
        List<ParticipatingDatabase> databases = dataSources.entries().stream()
                .map(DatabaseEntry::database)
                .filter(database -> !database.isFencePostponed())
                .filter(database -> database.metadata()
                        .filter(metadata -> !metadata.standby())
                        .isPresent())
                .toList();
        List<PurgeTarget> targets = databases.stream()
                .flatMap(database -> clusters.all().stream()
                        .filter(Cluster::isConfirmed)
                        .map(cluster -> new PurgeTarget(database, cluster)))
                .toList();
        purges.keySet().retainAll(targets);
        for (PurgeTarget target : targets) {
            purges.computeIfAbsent(target, added -> delayed(create.apply(added.database(), added.cluster())))
                    .forEach(Purge::runIfDue);
        }
    }

    private static List<Purge<?>> delayed(List<Purge<?>> created) {
        created.forEach(purge -> purge.postpone(Collections.min(List.of(FIRST_PURGE, purge.interval()))));
        return created;
    }

    @Override
    public List<Purge<?>> purges() {
        return purges.values().stream().flatMap(List::stream).toList();
    }

    @Override
    public synchronized void stop() {
        if (work != null) {
            work.close();
            work = null;
            purges.clear();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return work != null;
    }
}
