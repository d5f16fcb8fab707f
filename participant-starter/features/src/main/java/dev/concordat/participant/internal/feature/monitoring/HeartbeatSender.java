package dev.concordat.participant.internal.feature.monitoring;

import dev.concordat.participant.internal.coordinator.client.HeartbeatClient;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedAborts;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedTransaction;
import dev.concordat.protocol.internal.Origin;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the heartbeats of this instance's slow transactions, and reports those that it holds for other initiators (ADR 101).
 *
 * <p>Each of the two has a thread, which never waits for a coordinator. They run until the bean is destroyed, because
 * transactions outlast the lifecycle beans in a graceful shutdown.
 */
public final class HeartbeatSender implements AutoCloseable {

    private final Clusters clusters;
    private final Set<BranchScope> running = ConcurrentHashMap.newKeySet();
    private final BackgroundWork work = new BackgroundWork(2);
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile LocalDatabases databases = LocalDatabases.NONE;

    public HeartbeatSender(Clusters clusters) {
        this.clusters = clusters;
    }

    /** Sets the databases whose held transactions are reported. */
    public void setDatabases(LocalDatabases localDatabases) {
        databases = localDatabases;
    }

    /** Starts the threads, unless they have been started or closed. */
    void start() {
        if (!started.get() && started.compareAndSet(false, true)) {
            work.repeat("send heartbeats", HeartbeatReport.INTERVAL, this::sendHeartbeats);
            work.repeat("report held transactions", HeartbeatReport.INTERVAL, this::reportHeld);
        }
    }

    /** Adds a transaction that this instance begins. */
    void add(BranchScope scope) {
        running.add(scope);
    }

    /** Removes a transaction whose method has ended. */
    void onEnd(BranchScope scope) {
        ScopeHeartbeat.of(scope).ifPresent(heartbeat -> heartbeat.afterPendingAbort(() -> running.remove(scope)));
    }

    void sendHeartbeats() {
        running.removeIf(scope -> scope.timeLeft().isZero());
        Stream<BranchScope> announced = running.stream()
                .filter(scope -> ScopeHeartbeat.of(scope)
                        .filter(ScopeHeartbeat::isAnnounced)
                        .isPresent());
        forEachPage(
                announced,
                HeartbeatReport.MAX_RUNNING,
                scope -> null,
                (client, page) -> client.broadcast(new HeartbeatReport(page, List.of()), aborts -> {}));
    }

    /** Includes waiting calls, which would otherwise take over a dead initiator's rows for another heartbeat timeout. */
    void reportHeld() {
        Stream<BranchScope> ofCalls = Stream.concat(databases.heldScopes(), databases.waitingScopes())
                .filter(scope -> scope.branches().ownBranch().isPresent());
        forEachPage(
                ofCalls,
                HeartbeatReport.MAX_HELD,
                scope -> scope.recordedOrigin(),
                (client, page) ->
                        client.broadcast(new HeartbeatReport(List.of(), page), aborts -> rollBack(page, aborts)));
    }

    /** Passes the slow transactions with heartbeat terms to {@code send}, grouped by their cluster. */
    private void forEachPage(
            Stream<BranchScope> scopes,
            int pageSize,
            Function<BranchScope, @Nullable Origin> origins,
            BiConsumer<HeartbeatClient, List<ReportedTransaction>> send) {
        Map<Cluster, Set<ReportedTransaction>> byCluster = new HashMap<>();
        scopes.filter(scope -> scope.age().compareTo(HeartbeatReport.MIN_AGE) >= 0
                        && !scope.timeLeft().isZero())
                .forEach(scope -> ScopeHeartbeat.of(scope)
                        .ifPresent(heartbeat -> byCluster
                                .computeIfAbsent(clusters.get(scope.cluster()), unused -> new LinkedHashSet<>())
                                .add(ReportedTransaction.of(
                                        scope.transaction().value(), heartbeat.terms(), origins.apply(scope)))));
        byCluster.forEach((cluster, transactions) -> {
            List<ReportedTransaction> all = List.copyOf(transactions);
            for (int from = 0; from < all.size(); from += pageSize) {
                send.accept(cluster.client().heartbeats(), all.subList(from, Math.min(from + pageSize, all.size())));
            }
        });
    }

    /**
     * The branches would otherwise wait for an inquiry: an abort for silence lists none, and the order for a lost call may have gone
     * to another instance.
     */
    private void rollBack(List<ReportedTransaction> held, ReportedAborts aborts) {
        held.stream()
                .filter(entry -> aborts.aborted().contains(entry.transaction()))
                .forEach(entry -> databases.abortHeld(
                        TransactionId.parse(entry.transaction()),
                        aborts.silent().contains(entry.transaction())
                                ? entry.terms().describeSilence()
                                : "it is aborted"));
    }

    @Override
    public void close() {
        started.set(true);
        work.close();
    }
}
