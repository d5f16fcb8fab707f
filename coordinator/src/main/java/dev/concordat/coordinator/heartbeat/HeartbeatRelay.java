package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedAborts;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;

/**
 * Relays this node's reports to the leader. It also reports the transactions that have requested locks here, because they may
 * have no callee that does. Thread-safe.
 */
public final class HeartbeatRelay {

    /** How long a lock request may take to begin its transaction. */
    private static final Duration BEGIN_TIMEOUT = Duration.ofSeconds(10);

    private static final HeartbeatReport EMPTY = new HeartbeatReport(List.of(), List.of());

    private final ReplicatedLog log;
    private final TypedRelay<RelayedReport, ReportedAborts> leader;
    private final Map<Locker, LockRequest> lockRequests = new ConcurrentHashMap<>();

    private record Locker(TransactionId transaction, String principal) {}

    private record LockRequest(HeartbeatTerms terms, long nanos) {}

    HeartbeatRelay(ReplicatedLog log, TypedRelay<RelayedReport, ReportedAborts> leader) {
        this.log = log;
        this.leader = leader;
    }

    /** Returns the leader's response; empty if it cannot be reached. */
    Optional<ReportedAborts> send(HeartbeatReport report, String principal) {
        return leader.send(new RelayedReport(log.status().node(), principal, report));
    }

    /** Records that a transaction with heartbeats requests locks. */
    public void onLockRequest(TransactionId transaction, HeartbeatTerms terms, String principal) {
        if (lockRequests.size() < SilenceRule.CAPACITY) {
            lockRequests.putIfAbsent(new Locker(transaction, principal), new LockRequest(terms, System.nanoTime()));
        }
    }

    /** Reports the slow transactions with locks. An empty report shows the leader that this node can relay heartbeats. */
    void sendOwnReports() {
        Map<String, List<HeartbeatReport.ReportedTransaction>> slow = collectSlowLockers();
        if (send(EMPTY, Header.ANONYMOUS).isPresent()) {
            slow.forEach((principal, entries) -> entries.stream()
                    .gather(Gatherers.windowFixed(HeartbeatReport.MAX_RUNNING))
                    .forEach(part -> send(new HeartbeatReport(List.of(), part), principal)));
        }
    }

    /** Returns them by principal, and forgets those that have ended. */
    private Map<String, List<HeartbeatReport.ReportedTransaction>> collectSlowLockers() {
        long now = System.nanoTime();
        Map<String, List<HeartbeatReport.ReportedTransaction>> slow = new HashMap<>();
        lockRequests.forEach((locker, request) -> {
            GlobalTransaction logged = log.applied().table().find(locker.transaction());
            long age = now - request.nanos();
            if (logged == null ? age > BEGIN_TIMEOUT.toNanos() : !(logged instanceof Active)) {
                lockRequests.remove(locker);
            } else if (logged != null && age >= HeartbeatReport.MIN_AGE.toNanos()) {
                slow.computeIfAbsent(locker.principal(), unused -> new ArrayList<>())
                        .add(HeartbeatReport.ReportedTransaction.of(
                                locker.transaction().value(), request.terms(), null));
            }
        });
        return slow;
    }
}
