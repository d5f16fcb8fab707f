package dev.concordat.coordinator.transaction;

import dev.concordat.coordinator.transaction.LockWait.Vertex;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the waits for transaction locks that can be part of a cycle. */
public final class LockWaits {

    private final LockTable table;
    private final LockBlockers blockers = new LockBlockers();
    private final Set<TransactionId> inDatabaseWaits;
    private final List<LockWait> waits = new ArrayList<>();

    /** The requests that an edge leads to, and whose own edges are still to be listed. */
    private final NavigableSet<LockWaiter> ahead = new TreeSet<>();

    private LockWaits(LockTable table, Set<TransactionId> inDatabaseWaits) {
        this.table = table;

        this.inDatabaseWaits = inDatabaseWaits;
    }

    /**
     * Returns the waits among the transactions that may both wait and be waited for.
     *
     * @param inDatabaseWaits the transactions that wait in a database, or are waited for there
     */
    public static List<LockWait> of(LockTable table, Set<TransactionId> inDatabaseWaits) {
        return new LockWaits(table, inDatabaseWaits).list();
    }

    private List<LockWait> list() {
        Stream.concat(table.waitingBlockers().stream(), inDatabaseWaits.stream().map(LockHolder.Transaction::new))
                .distinct()
                .flatMap(holder -> table.queue().byHolder().get(holder).stream())
                .forEach(waiter -> addEdges(waiter, null));
        // Edges lead only to earlier requests, so each is listed once.
        while (!ahead.isEmpty()) {
            LockWaiter latest = ahead.removeLast();
            addEdges(latest, latest.request());
        }
        return waits;
    }

    private void addEdges(LockWaiter waiter, @Nullable Long asRequest) {
        if (waiter.holder() instanceof LockHolder.Transaction from) {
            Set<Vertex> seen = new LinkedHashSet<>();
            for (LockName name : waiter.names()) {
                Lock lock = table.find(name);
                Vertex blocker = lock == null ? followReservation(name, waiter) : waitingHolderOf(lock, waiter);
                if (blocker != null && seen.add(blocker)) {
                    waits.add(new LockWait(waiter.request(), new Vertex(from.id(), asRequest), name, blocker));
                }
            }
        }
    }

    private @Nullable Vertex waitingHolderOf(Lock lock, LockWaiter waiter) {
        return lock.holder() instanceof LockHolder.Transaction holder
                        && !holder.equals(waiter.holder())
                        && (table.waitingHolders().contains(holder) || inDatabaseWaits.contains(holder.id()))
                ? Vertex.of(holder.id())
                : null;
    }

    private @Nullable Vertex followReservation(LockName free, LockWaiter waiter) {
        LockWaiter earlier = table.reservedFor(free, waiter);
        if (earlier == null
                || !(earlier.holder() instanceof LockHolder.Transaction holder)
                || blockers.blocks(table, waiter.holder(), earlier)) {
            return null;
        }
        ahead.add(earlier);
        return new Vertex(holder.id(), earlier.request());
    }
}
