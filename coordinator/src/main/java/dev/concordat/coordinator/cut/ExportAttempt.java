package dev.concordat.coordinator.cut;

import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.DatabaseSnapshot;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Orders the snapshots or restore points of one cut, and collects the results. */
final class ExportAttempt implements CutAttempt {

    private static final int SUFFIX_LENGTH = 12;

    private final CutCall.Take request;
    private final CutScope scope;
    private final CutEnvironment environment;
    private final OpenCuts openCuts;
    private final CutOrder order;
    private final Map<String, CutWaiter> readers = new LinkedHashMap<>();
    private final Map<String, CutResult> results = new TreeMap<>();
    private boolean ordered;

    ExportAttempt(
            CutCall.Take request,
            List<CutWaiter> waiters,
            CutScope scope,
            CutEnvironment environment,
            OpenCuts openCuts) {
        this.request = request;
        this.scope = scope;
        this.environment = environment;
        this.openCuts = openCuts;
        waiters.forEach(waiter -> readers.put(environment.newId(), waiter));
        String id = environment.newId();
        Duration longest =
                Collections.max(waiters.stream().map(ExportAttempt::timeoutOf).toList());
        // Recovery stops at the first restore point of a name, which must not be that of a failed attempt.
        String restorePoint = request.restorePoint() == null
                ? null
                : request.restorePoint() + "-" + id.substring(id.length() - SUFFIX_LENGTH);
        // The instance's time starts before the reader's.
        this.order = new CutOrder(
                id, List.copyOf(readers.keySet()), longest.plusMillis(CutPlan.TIMEOUT_MILLIS), restorePoint);
    }

    private static Duration timeoutOf(CutWaiter waiter) {
        return ((CutCall.Take) waiter.call()).timeout();
    }

    @Override
    public void export() {
        ordered = true;
        send(order.restorePoint() == null ? CutOrder.SNAPSHOT : CutOrder.RESTORE_POINT);
    }

    boolean expects(CutResult result) {
        return ordered && order.id().equals(result.id()) && scope.exporters().containsKey(result.participant());
    }

    /** Stores a participant's first result, and returns why it fails the cut; null if it does not. */
    @Nullable
    CutFailure add(CutResult result) {
        if (results.putIfAbsent(result.participant(), result) != null) {
            return null;
        }
        if (result.error() != null) {
            return CutFailure.permanent("Participant '" + result.participant() + "' could not create its "
                    + (order.restorePoint() == null ? "snapshot: " : "restore point: ") + result.error());
        }
        return result.clusters().stream()
                .filter(cluster -> !isGated(cluster, result.participant()))
                .findFirst()
                .map(cluster ->
                        CutFailure.permanent("Participant '" + result.participant() + "' also uses cluster '" + cluster
                                + "', which did not hold back its commits: configure that cluster in the reader too."))
                .orElse(null);
    }

    private boolean isGated(String cluster, String participant) {
        return cluster.equals(environment.cluster())
                || request.gates().stream()
                        .anyMatch(gate -> gate.cluster().equals(cluster)
                                && gate.participants().contains(participant));
    }

    boolean isComplete() {
        return results.size() == scope.exporters().size();
    }

    @Override
    public void succeed(long now) {
        if (order.restorePoint() == null) {
            Map<String, Long> deadlines = new HashMap<>();
            readers.forEach((reader, waiter) ->
                    deadlines.put(reader, now + timeoutOf(waiter).toMillis()));
            openCuts.add(order.id(), scope.participants(), deadlines, () -> send(CutOrder.RELEASE));
        }
        List<DatabaseSnapshot> snapshots = results.values().stream()
                .flatMap(result -> result.snapshots().stream())
                .toList();
        readers.forEach((reader, waiter) -> waiter.respond()
                .accept(new CutCall.Response(
                        new CutView(reader, scope.participants(), snapshots, timeoutOf(waiter), order.restorePoint()),
                        null,
                        null)));
    }

    @Override
    public List<CutWaiter> abandon(String reason) {
        if (ordered && order.restorePoint() == null) {
            send(CutOrder.RELEASE);
        }
        return List.copyOf(readers.values());
    }

    private void send(String action) {
        scope.exporters().values().forEach(address -> environment.send(address, action, order));
    }
}
