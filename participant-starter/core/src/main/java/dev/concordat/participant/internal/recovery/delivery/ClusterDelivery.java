package dev.concordat.participant.internal.recovery.delivery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.LeaseReply.Kind;
import dev.concordat.participant.internal.coordinator.client.PollClient;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.recovery.Lease;
import dev.concordat.participant.internal.recovery.delivery.OrderDelivery.Settings;
import dev.concordat.participant.internal.recovery.delivery.OrderDelivery.Status;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.initiator.OwnBranches;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.PollOrder;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the delivery of one cluster's phase-two orders to this instance. It renews the lease, polls for orders, and
 * waits for prepared branches at shutdown. Each object serves one start and one stop. Thread-safe.
 */
final class ClusterDelivery {

    private static final Logger LOG = LoggerFactory.getLogger(OrderDelivery.class);
    private static final Duration BUDGET = Duration.ofSeconds(1);
    private static final Duration CONFLICT_RETRY_INTERVAL = Duration.ofSeconds(1);

    /** Shorter than the half second for which a voting round waits for an instance without a lease. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    private final Settings settings;
    private final Lease lease;
    private final @Nullable CutOrders cuts;
    private final OrderExecutor executor;
    private final OrderPoller poller;
    private final ShutdownDrain drain;
    private final BackgroundWork work = new BackgroundWork(2);
    private final CountDownLatch firstRenewal = new CountDownLatch(1);

    /** Whether a registration has succeeded. A renewal that fails later does not end the polls. */
    private volatile boolean polling;

    private volatile boolean drainTimedOut;
    private boolean stopped;

    ClusterDelivery(
            Settings settings,
            Lease lease,
            Cluster cluster,
            ResourceRegistry resources,
            PhaseTwo phaseTwo,
            @Nullable CutOrders cuts,
            ObservationRegistry observations) {
        this.settings = settings;
        this.lease = lease;
        this.cuts = cuts;
        CoordinatorClient coordinators = cluster.client();
        this.executor = new OrderExecutor(phaseTwo, cluster.asOwner(true), settings.channel(), observations);
        PollClient polls = coordinators.polls();
        if (cuts != null) {
            polls.consentToSnapshots();
        }
        this.poller =
                new OrderPoller(polls, settings.participant(), settings.channel(), order -> execute(order, cluster));
        polls.onNewLeader(poller::reconnect);
        this.drain = new ShutdownDrain(
                () -> resources.inDoubt().stream()
                        .map(found -> found.branch())
                        .filter(cluster::owns)
                        // A step holds no locks, and may stay open for days.
                        .filter(key -> !StepIds.isStep(key.branch()))
                        .toList(),
                () -> coordinators.participants().backlog(settings.participant(), BUDGET),
                settings.names());
    }

    /** The orders of cuts have no branches, and their results are sent separately. */
    private List<BranchResult> execute(PollOrder order, Cluster cluster) {
        if (!order.branches().isEmpty()) {
            return executor.execute(order);
        }
        if (cuts != null && order.cut() != null && cluster.id().equals(order.coordinator())) {
            cuts.execute(cluster, order.action(), order.cut());
        }
        return List.of();
    }

    /** Registers this instance in the background, and keeps renewing its lease. */
    void start() {
        work.repeat("renew the lease", settings.leaseInterval(), this::renew);
        work.repeat("renew the lease after an outage", RETRY_INTERVAL, this::renewAfterOutage);
    }

    /** Renews the lease in the background now, because its terms have changed. */
    synchronized void renewAsync() {
        if (!stopped) {
            work.submit("renew the lease", this::renew);
        }
    }

    /** Renews the lease on the calling thread, for a branch that is about to begin while the instance is not registered. */
    void renewForBranch() {
        lease.renewIfStale();
        applyLeaseStatus();
    }

    /** The lease may have expired during the outage, and commits that waited for the coordinators need it first. */
    private void renewAfterOutage() {
        Lease.Status status = lease.status();
        if (status.kind() == Kind.UNREACHABLE && status.problem() != null) {
            renewForBranch();
        }
    }

    private void renew() {
        lease.renew();
        applyLeaseStatus();
    }

    private synchronized void applyLeaseStatus() {
        if (lease.status().isRegistered()) {
            polling = true;
        }
        firstRenewal.countDown();
        if (!stopped && polling) {
            if (cuts != null) {
                cuts.start();
            }
            poller.start();
        }
    }

    /** Records that a branch has been waiting for its order for a while. */
    void onOrderOverdue() {
        poller.probe();
    }

    /**
     * Returns why the coordinators reject this instance's databases; null if they do not, or have not responded yet.
     *
     * @param timeout how long to keep trying, because the other instance may be dead with a lease that has not expired
     */
    @Nullable
    String awaitPersistentConflict(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        if (!firstRenewal.await(BUDGET.toMillis(), TimeUnit.MILLISECONDS)) {
            return null;
        }
        while (lease.status().kind() == Kind.CONFLICT && deadline - System.nanoTime() > 0) {
            Thread.sleep(CONFLICT_RETRY_INTERVAL.toMillis());
            renew();
        }
        Lease.Status status = lease.status();
        return status.kind() == Kind.CONFLICT ? status.problem() : null;
    }

    /** Notes that this instance is about to request the commit of a transaction with these branches of its own. */
    OwnBranches.Commit beforeCommit(List<BranchKey> ownBranches) {
        executor.expectOwnCommit(ownBranches);
        return new OwnBranches.Commit() {
            @Override
            public boolean run(Duration timeout) {
                return executor.commitOwn(ownBranches, timeout);
            }

            @Override
            public @Nullable String channel() {
                return polling ? settings.channel() : null;
            }
        };
    }

    Status status() {
        Lease.Status status = lease.status();
        return switch (status.kind()) {
            case REGISTERED -> new Status("polling", poller.problem(), false);
            case UNREACHABLE -> new Status("unregistered", status.problem(), false);
            case CONFLICT, DENIED, REFUSED -> new Status("unregistered", status.problem(), true);
        };
    }

    /** Waits for the prepared branches, unless an earlier wait has used up its time. */
    void drain(Duration limit) {
        if (drainTimedOut || !polling) {
            return;
        }
        try {
            drainTimedOut = !drain.run(limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("Could not check for prepared branches during shutdown, problem={}", e.toString());
        }
    }

    /** Deregisters and stops polling. */
    void stop() {
        synchronized (this) {
            stopped = true;
        }
        lease.close();
        work.close();
        try {
            poller.stop(BUDGET);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
