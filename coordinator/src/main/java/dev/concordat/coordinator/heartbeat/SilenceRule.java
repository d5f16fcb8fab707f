package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which transactions the leader aborts because their initiator is silent (R20). A transaction is watched from its first
 * report, for as long as it is reported or active in the log. Only a heartbeat resets its silence, so a transaction that merely
 * ends is dropped before the shortest timeout. The turn of a saga has its terms in the log, so every leader watches it, and only it is cancelled.
 *
 * <p>Pure except for its own fields, and not thread-safe. Times are nanoseconds of a monotonic clock.
 */
final class SilenceRule {

    /** A longer gap between two checks means that this node was paused, and may have missed heartbeats. */
    static final Duration MAX_CHECK_GAP = Duration.ofSeconds(1);

    /** Shorter than {@link HeartbeatTerms#MIN_TIMEOUT}, even after a last report of a holder. */
    static final Duration REPORT_VALIDITY = Duration.ofSeconds(2);

    /** The time without a relayed request after which a node may no longer receive or relay heartbeats. */
    static final Duration NODE_VALIDITY = Duration.ofMillis(1_500);

    /** Further transactions are not watched, and so keep their timeout. */
    static final int CAPACITY = 50_000;

    private final Map<TransactionId, Watch> watches = new LinkedHashMap<>();
    private final Map<String, Long> lastRelays = new HashMap<>();
    private long term;
    private long lastCheck;

    private static final class Watch {
        private final Set<String> reporters = new HashSet<>();
        private HeartbeatTerms terms;
        private @Nullable Origin origin;
        private long lastReport;
        private long silence;

        /** The turn of a saga whose terms these are; -1 for any other transaction. */
        private int turn = -1;

        /** Whether the time since the previous check does not count as silence. */
        private boolean restarted = true;

        Watch(HeartbeatTerms terms) {
            this.terms = terms;
        }

        /** Keeps the more lenient of two terms, so that no reporter can shorten the initiator's. */
        void merge(HeartbeatTerms other) {
            terms = new HeartbeatTerms(
                    terms.timeout().compareTo(other.timeout()) < 0 ? other.timeout() : terms.timeout(),
                    Math.min(terms.nodes(), other.nodes()));
        }
    }

    /** Adds a report that {@code principal} has sent to any node. */
    void onReport(HeartbeatReport report, String principal, long now) {
        report.held().forEach(entry -> record(entry, principal, false, now));
        report.running().forEach(entry -> record(entry, principal, true, now));
    }

    private void record(HeartbeatReport.ReportedTransaction entry, String principal, boolean isHeartbeat, long now) {
        TransactionId id = TransactionId.parse(entry.transaction());
        if (watches.size() >= CAPACITY && !watches.containsKey(id)) {
            return;
        }
        Watch watch = watches.computeIfAbsent(id, unused -> new Watch(entry.terms()));
        if (watch.turn < 0) {
            watch.merge(entry.terms());
        }
        watch.reporters.add(principal);
        watch.origin = watch.origin == null ? Origin.of(entry.initiator(), entry.name()) : watch.origin;
        watch.lastReport = now;
        watch.restarted |= isHeartbeat;
    }

    /** Records that a node serves requests and can relay them. */
    void onRelay(String node, long now) {
        lastRelays.put(node, now);
    }

    /** Forgets everything, because another node may have received the heartbeats. */
    void onNotLeader() {
        watches.clear();
        lastRelays.clear();
    }

    /**
     * Advances the silence of each transaction, and returns the aborts that are due. If one fails, further reports start a new watch.
     *
     * @param members the nodes of the cluster, including this leader
     */
    List<Command.OfTransaction> check(long leaderTerm, List<String> members, CoordinatorState state, long now) {
        long elapsed = now - lastCheck;
        boolean mayHaveMissed = leaderTerm != term || elapsed > MAX_CHECK_GAP.toNanos();
        term = leaderTerm;
        lastCheck = now;
        lastRelays.values().removeIf(last -> now - last > NODE_VALIDITY.toNanos());
        long failedNodes =
                members.stream().filter(node -> !lastRelays.containsKey(node)).count();

        watchTurns(state);
        List<Command.OfTransaction> aborts = new ArrayList<>();
        for (Iterator<Map.Entry<TransactionId, Watch>> all = watches.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<TransactionId, Watch> entry = all.next();
            Watch watch = entry.getValue();
            GlobalTransaction logged = state.table().find(entry.getKey());
            if (logged == null ? now - watch.lastReport > REPORT_VALIDITY.toNanos() : !isAbortable(logged, watch)) {
                all.remove();
                continue;
            }
            if (watch.restarted || mayHaveMissed) {
                watch.restarted = false;
                watch.silence = 0;
            } else if (failedNodes < watch.terms.nodes()) {
                // Otherwise all nodes that the initiator knows may have failed.
                watch.silence += elapsed;
            }
            String owner = logged == null ? null : logged.header().owner();
            if (watch.silence < watch.terms.timeout().toNanos()) {
                continue;
            }
            if (logged instanceof Active saga && saga.isSaga()) {
                aborts.add(cancel(saga, watch));
                all.remove();
            } else if (owner == null || watch.reporters.contains(owner)) {
                aborts.add(abort(entry.getKey(), watch, owner));
                all.remove();
            }
        }
        return aborts;
    }

    private void watchTurns(CoordinatorState state) {
        for (Active saga : state.table().longestRunningSagas(CAPACITY)) {
            HeartbeatTerms terms = saga.turn().heartbeat();
            Watch known = watches.get(saga.id());
            if (terms != null && (known == null || known.turn != saga.turn().number())) {
                Watch watch = new Watch(terms);
                watch.turn = saga.turn().number();
                watches.put(saga.id(), watch);
            }
        }
    }

    /** Plain REST callers and turns without terms send no heartbeats, whatever a report claims. */
    private static boolean isAbortable(GlobalTransaction logged, Watch watch) {
        return logged instanceof Active active
                && (active.isSaga()
                        ? active.turn().heartbeat() != null && active.turn().number() == watch.turn
                        : active.calls() == null);
    }

    private static Command.CancelTurn cancel(Active saga, Watch watch) {
        return new Command.CancelTurn(
                saga.id(),
                watch.turn,
                saga.turn().claim(),
                AbortReason.DEADLINE_PASSED,
                watch.terms.describeSilence(),
                List.of(),
                null);
    }

    /** An anonymous abort is rejected if the transaction has got an owner meanwhile (S25), and gives it none. */
    private static Command.DecideAbort abort(TransactionId id, Watch watch, @Nullable String owner) {
        return new Command.DecideAbort(
                        id,
                        AbortReason.DEADLINE_PASSED,
                        watch.terms.describeSilence(),
                        List.of(),
                        owner == null ? Header.ANONYMOUS : owner,
                        null,
                        null)
                .withOrigin(watch.origin);
    }
}
