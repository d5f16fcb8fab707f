package dev.concordat.participant.internal.jdbc.lockwait;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.WaitsRequest.Hold;
import dev.concordat.protocol.WaitsRequest.Holder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Turns what {@link LockWaitWatchdog} has observed into reports for deadlock detection. Only its thread calls it. */
final class WaitReports {

    private static final int MAX_TABLES = 100;

    private final WaitReporter.Channel channel;
    private final String server;
    private final BiConsumer<DeadlockView, List<LockWaitWatchdog.SlowStatement>> onVictim;
    private boolean skipsHolds;
    private boolean hadWaits;

    /** {@code onVictim} also gets the statements that were slow at the time of the report. */
    WaitReports(
            WaitReporter.Channel channel,
            String server,
            BiConsumer<DeadlockView, List<LockWaitWatchdog.SlowStatement>> onVictim) {
        this.channel = channel;
        this.server = server;
        this.onVictim = onVictim;
    }

    String server() {
        return server;
    }

    boolean isReady() {
        return channel.isReady();
    }

    /**
     * Reports the waits and the long-running branches. Without waits, it does so at every other call. The end of the last
     * wait is always reported, because the rollback of a victim's other branches follows it.
     */
    void send(List<LockWaitWatchdog.SlowStatement> slow, LockViews.Observation observed, List<StatementWait> open) {
        List<WaitsRequest.Wait> waits = edges(slow, observed);
        skipsHolds = !skipsHolds;
        if (waits.isEmpty() && !hadWaits && (open.isEmpty() || skipsHolds)) {
            return;
        }
        hadWaits = !waits.isEmpty();
        List<Hold> holds = open.stream()
                .map(branch -> new Hold(branch.key().transaction().value(), server, pid(branch.backend())))
                .toList();
        channel.send(waits, holds, deadlock -> onVictim.accept(deadlock, slow));
    }

    private List<WaitsRequest.Wait> edges(List<LockWaitWatchdog.SlowStatement> slow, LockViews.Observation observed) {
        List<WaitsRequest.Wait> edges = new ArrayList<>();
        for (LockWaitWatchdog.SlowStatement statement : slow) {
            // Marked before the stamp is checked, so that the branch's commit sees the mark of every reported wait.
            if (observed.waits().stream()
                    .anyMatch(wait -> wait.backend() == statement.branch().backend())) {
                statement.branch().markReported();
            }
            // A statement that has ended since the stamp was taken may not be the one that was observed.
            if (statement.branch().stamp() != statement.stamp()) {
                continue;
            }
            observed.waits().stream()
                    .filter(wait -> wait.backend() == statement.branch().backend())
                    .forEach(wait -> holders(wait, observed.blockingSessions())
                            .forEach(holder -> edges.add(edge(statement, wait, holder))));
        }
        return edges;
    }

    private Stream<Holder> holders(LockViews.Wait wait, Map<Long, List<Long>> sessions) {
        String gid = wait.holder();
        return gid != null
                ? Gid.branchOf(gid)
                        .map(key -> new Holder(
                                key.transaction().value(), key.branch().value(), Gid.participantOf(gid), null, null))
                        .stream()
                : sessions.getOrDefault(wait.backend(), List.of()).stream()
                        .map(backend -> new Holder(null, null, null, server, pid(backend)));
    }

    /** MySQL's session ids can exceed the protocol's range. */
    private static int pid(long backend) {
        return Math.floorMod(backend, Integer.MAX_VALUE);
    }

    private static WaitsRequest.Wait edge(
            LockWaitWatchdog.SlowStatement statement, LockViews.Wait wait, Holder holder) {
        BranchKey key = statement.branch().key();
        String tables = wait.tables();
        return new WaitsRequest.Wait(
                key.transaction().value(),
                key.branch().value(),
                wait.backend() + "-" + statement.stamp(),
                holder,
                key.cluster(),
                tables == null ? null : tables.substring(0, Math.min(tables.length(), MAX_TABLES)));
    }
}
