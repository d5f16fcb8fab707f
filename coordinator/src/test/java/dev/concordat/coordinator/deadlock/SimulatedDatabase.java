package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.deadlock.ContendingTransaction.RowLock;
import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.WaitsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A database with row locks, and the instance that reports its waits as the starter does. */
final class SimulatedDatabase {

    static final int ROWS = 2;

    private static final long SLOW = 250;
    private static final long RESPONSE_TIMEOUT = 1_000;

    private final String name;
    private final @Nullable DeadlockMutant mutant;

    /** The claims on all rows in order of arrival. The first one on a row holds it. */
    private final List<RowLock> claims = new ArrayList<>();

    private String receipt = WaitsRequest.NO_RECEIPT;
    private @Nullable Report awaited;
    private boolean skipsHolds;

    /** A report, with the statements that were slow when it was observed. */
    record Report(WaitsRequest request, List<RowLock> slow, long sent) {}

    SimulatedDatabase(int number, @Nullable DeadlockMutant mutant) {
        this.name = "db" + number;
        this.mutant = mutant;
    }

    void add(RowLock rowLock) {
        claims.add(rowLock);
    }

    void remove(RowLock rowLock) {
        claims.remove(rowLock);
    }

    /** Returns the claim that holds the row of the given one. */
    RowLock holder(RowLock rowLock) {
        return queue(rowLock).getFirst();
    }

    private List<RowLock> queue(RowLock rowLock) {
        return claims.stream().filter(other -> other.row == rowLock.row).toList();
    }

    /** Returns the next report, unless there is nothing to report or a response is outstanding. */
    Optional<Report> observe(long now) {
        if (awaited != null && now - awaited.sent() < RESPONSE_TIMEOUT) {
            return Optional.empty();
        }
        if (awaited != null) {
            receipt = WaitsRequest.NO_RECEIPT;
        }
        List<RowLock> old =
                claims.stream().filter(rowLock -> now - rowLock.since >= SLOW).toList();
        List<RowLock> slow =
                old.stream().filter(rowLock -> !holder(rowLock).equals(rowLock)).toList();
        List<WaitsRequest.Hold> holds = old.stream()
                .filter(rowLock -> (rowLock.open || !rowLock.granted) && mutant != DeadlockMutant.OMITS_HOLDS)
                .map(rowLock -> new WaitsRequest.Hold(rowLock.owner.id.value(), name, rowLock.number))
                .toList();
        skipsHolds = !skipsHolds;
        String after = mutant == DeadlockMutant.TRUSTS_THE_ORDER_OF_ARRIVAL ? null : receipt;
        awaited = slow.isEmpty() && (holds.isEmpty() || skipsHolds)
                ? null
                : new Report(
                        new WaitsRequest(
                                name, "i", slow.stream().map(this::waitOf).toList(), holds, after),
                        slow,
                        now);
        return Optional.ofNullable(awaited);
    }

    private WaitsRequest.Wait waitOf(RowLock rowLock) {
        List<RowLock> queue = queue(rowLock);
        RowLock holder = queue.get(mutant == DeadlockMutant.POINTS_AT_PREVIOUS_WAITER ? queue.indexOf(rowLock) - 1 : 0);
        return new WaitsRequest.Wait(
                rowLock.owner.id.value(),
                Integer.toString(rowLock.number),
                "w" + rowLock.number,
                holder.open || !holder.granted
                        ? new WaitsRequest.Holder(null, null, null, name, holder.number)
                        : new WaitsRequest.Holder(
                                holder.owner.id.value(), Integer.toString(holder.number), name, null, null),
                rowLock.owner.foreign && mutant != DeadlockMutant.DECIDES_FOR_ANOTHER_CLUSTER ? "other" : null,
                "row " + rowLock.row);
    }

    /** Returns the statements to cancel. Only the first response to the latest report counts. */
    List<RowLock> receive(Report report, DeadlockDetector.Findings response) {
        if (!report.equals(awaited)) {
            return List.of();
        }
        awaited = null;
        receipt = response.receipt();
        List<String> victims =
                response.deadlocks().stream().map(DeadlockView::victim).toList();
        return report.slow().stream()
                .filter(rowLock -> victims.contains(rowLock.owner.id.value()))
                .toList();
    }
}
