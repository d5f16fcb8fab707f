package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.recovery.delivery.CutOrders;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.DatabaseSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the orders of cuts in a participant that has consented to them. Thread-safe. */
public final class SnapshotOrders implements CutOrders, AutoCloseable {

    /** Above the leader's limit of 16, because a release may arrive after the next order. */
    public static final int MAX_OPEN = 20;

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotOrders.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration INQUIRY_BUDGET = Duration.ofMillis(500);
    private static final String WARM_UP = "warm-up";
    private static final int MAX_ERROR = 500;
    private static final int MAX_RESTORE_POINTS = 100;

    private final CutRequest.Pin self;
    private final Clusters clusters;
    private final @Nullable SnapshotSource source;
    private final UndeliveredCommits undelivered;
    private final OpenSnapshots open = new OpenSnapshots(MAX_OPEN, System::nanoTime);
    private final ExpiringCache<String, List<DatabaseSnapshot>> restorePoints =
            new ExpiringCache<>(MAX_RESTORE_POINTS, Duration.ofMinutes(1), System::nanoTime);
    private final BackgroundWork work = new BackgroundWork(2);
    private final AtomicBoolean started = new AtomicBoolean();

    /** {@code self} is this instance, and {@code source} is null if it has no DataSource. */
    public SnapshotOrders(CutRequest.Pin self, Clusters clusters, @Nullable SnapshotSource source) {
        this.self = self;
        this.clusters = clusters;
        this.source = source;
        this.undelivered = new UndeliveredCommits(
                self.participant(),
                id -> clusters.find(id)
                        .map(cluster -> inquiries -> cluster.client().outcomes(inquiries, INQUIRY_BUDGET)));
    }

    /** Starts the background work, unless it is running. */
    @Override
    public void start() {
        if (source != null && !started.getAndSet(true)) {
            work.repeat("release expired snapshots", INTERVAL, open::expire);
            work.repeat("open the connections for snapshots", INTERVAL, source::warmUp);
            work.submit("warm up the reports of snapshots", this::warmUpReports);
        }
    }

    /** The leader ignores the result of an unknown cut. Both sides load their classes now, instead of while writers are paused. */
    private void warmUpReports() {
        DatabaseSnapshot snapshot = new DatabaseSnapshot(self.participant(), WARM_UP, WARM_UP, null, null, null);
        new CutClient(clusters.defaultCluster().client())
                .report(new CutResult(WARM_UP, self.participant(), List.of(snapshot), List.of(), null));
    }

    /** Adds this instance's databases to the request of a read that begins here. */
    public CutRequest withOwnDatabases(CutRequest request) {
        if (source == null || source.isEmpty()) {
            return request;
        }
        return new CutRequest(
                Stream.concat(request.participants().stream(), Stream.of(self.participant()))
                        .distinct()
                        .toList(),
                request.timeout(),
                source.isInstanceBound() ? self : null,
                null,
                null);
    }

    @Override
    public void execute(Cluster cluster, String action, CutOrder order) {
        if (action.equals(CutOrder.RELEASE)) {
            open.release(order);
        } else if (!new CutClient(cluster.client()).report(result(action, order))) {
            open.end(order.id());
        }
    }

    private CutResult result(String action, CutOrder order) {
        List<DatabaseSnapshot> snapshots = List.of();
        String error = null;
        try {
            snapshots = source == null ? List.of() : take(source, action, order);
        } catch (RuntimeException e) {
            LOG.debug("Could not execute the order of a cut, action={}", action, e);
            String message = String.valueOf(e.getMessage());
            error = message.substring(0, Math.min(message.length(), MAX_ERROR));
        }
        // Listed after the export, so that a cluster that was added meanwhile fails the cut.
        return new CutResult(
                order.id(),
                self.participant(),
                snapshots,
                clusters.all().stream().map(Cluster::id).toList(),
                error);
    }

    private List<DatabaseSnapshot> take(SnapshotSource databases, String action, CutOrder order) {
        return switch (action) {
            case CutOrder.SNAPSHOT ->
                open.open(order, () -> {
                    undelivered.requireNone(databases::preparedBranches);
                    return databases.export(order.timeout());
                });
            case CutOrder.RESTORE_POINT -> createRestorePoint(databases, order);
            default -> throw new IllegalArgumentException("the action '" + action + "' needs a newer starter");
        };
    }

    private synchronized List<DatabaseSnapshot> createRestorePoint(SnapshotSource databases, CutOrder order) {
        List<DatabaseSnapshot> points = restorePoints.get(order.id()).orElseGet(() -> {
            undelivered.requireNone(databases::preparedBranches);
            return databases.createRestorePoint(
                    Objects.requireNonNull(order.restorePoint(), "the restore point has no name"));
        });
        restorePoints.put(order.id(), points);
        return points;
    }

    /** Returns the number of cuts whose snapshots this instance holds. */
    public int openCount() {
        return open.size();
    }

    @Override
    public void close() {
        work.close();
        open.endAll();
        if (source != null) {
            source.close();
        }
    }
}
