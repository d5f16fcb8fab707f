package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.WaitReporter;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.WaitsRequest.Hold;
import dev.concordat.protocol.WaitsRequest.Holder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns what {@link BranchWatch} has observed into reports for deadlock detection. Only its thread calls it. */
final class WaitReports {

    private static final int MAX_TABLES = 100;

    private final WaitReporter.Channel channel;
    private final DatabaseIdentity database;
    private final LockInspector locks;
    private final BiConsumer<BranchWatch.Slow, StatementWait.Cut> cancel;
    private boolean skipsHolds;

    WaitReports(
            WaitReporter.Channel channel,
            DatabaseIdentity database,
            LockInspector locks,
            BiConsumer<BranchWatch.Slow, StatementWait.Cut> cancel) {
        this.channel = channel;
        this.database = database;
        this.locks = locks;
        this.cancel = cancel;
    }

    DatabaseIdentity database() {
        return database;
    }

    boolean isReady() {
        return channel.isReady();
    }

    /** Reports the waits and the long-running branches. Without waits, it does so at every other call. */
    void send(List<BranchWatch.Slow> slow, List<LockInspector.Wait> observed, List<StatementWait> open) {
        List<WaitsRequest.Wait> waits = edges(slow, observed);
        skipsHolds = !skipsHolds;
        if (waits.isEmpty() && (open.isEmpty() || skipsHolds)) {
            return;
        }
        List<Hold> holds = open.stream()
                .map(branch -> new Hold(branch.key().transaction().value(), database.process(), branch.backend()))
                .toList();
        channel.send(waits, holds, deadlock -> slow.stream()
                .filter(found -> found.branch().key().transaction().value().equals(deadlock.victim()))
                .forEach(found -> cancel.accept(found, new StatementWait.Cut.Deadlock(deadlock.cycle()))));
    }

    private List<WaitsRequest.Wait> edges(List<BranchWatch.Slow> slow, List<LockInspector.Wait> observed) {
        Set<Integer> behindSessions =
                observed.stream().map(LockInspector.Wait::backend).collect(Collectors.toCollection(HashSet::new));
        observed.stream().filter(wait -> wait.holder() != null).forEach(wait -> behindSessions.remove(wait.backend()));
        Map<Integer, List<Integer>> sessions =
                behindSessions.isEmpty() ? Map.of() : locks.blockingSessions(behindSessions);
        List<WaitsRequest.Wait> edges = new ArrayList<>();
        for (BranchWatch.Slow found : slow) {
            // A statement that has ended since the stamp was taken may not be the one that was observed.
            if (found.branch().stamp() != found.stamp()) {
                continue;
            }
            observed.stream()
                    .filter(wait -> wait.backend() == found.branch().backend())
                    .forEach(wait -> holders(wait, sessions).forEach(holder -> edges.add(edge(found, wait, holder))));
        }
        return edges;
    }

    private Stream<Holder> holders(LockInspector.Wait wait, Map<Integer, List<Integer>> sessions) {
        String gid = wait.holder();
        return gid != null
                ? Gid.branchOf(gid)
                        .map(key -> new Holder(
                                key.transaction().value(), key.branch().value(), Gid.participantOf(gid), null, null))
                        .stream()
                : sessions.getOrDefault(wait.backend(), List.of()).stream()
                        .map(pid -> new Holder(null, null, null, database.process(), pid));
    }

    private static WaitsRequest.Wait edge(BranchWatch.Slow found, LockInspector.Wait wait, Holder holder) {
        BranchKey key = found.branch().key();
        String tables = wait.tables();
        return new WaitsRequest.Wait(
                key.transaction().value(),
                key.branch().value(),
                wait.backend() + "-" + found.stamp(),
                holder,
                key.cluster(),
                tables == null ? null : tables.substring(0, Math.min(tables.length(), MAX_TABLES)));
    }
}
