package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.TransactionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the transactions that hold or have reserved a connection of one database, against its limits. Not thread-safe. */
final class HeldPlaces {

    private final HeldLimits limits;
    private final Map<TransactionId, Occupant> occupants = new HashMap<>();
    private final Map<TransactionOrigin, Integer> firstsByMethod = new HashMap<>();

    /** The connections beyond the first that transactions hold for other tenants, in the order of their first such one. */
    private final Map<TransactionId, Integer> further = new LinkedHashMap<>();

    private static final class Occupant {

        final BranchScope scope;
        final boolean first;
        final boolean awaited;
        final Runnable onLeave;
        int uses;

        Occupant(BranchScope scope, boolean first, boolean awaited, Runnable onLeave) {
            this.scope = scope;
            this.first = first;
            this.awaited = awaited;
            this.onLeave = onLeave;
        }
    }

    HeldPlaces(HeldLimits limits) {
        this.limits = limits;
    }

    int size() {
        return occupants.size();
    }

    boolean contains(TransactionId transaction) {
        return occupants.containsKey(transaction);
    }

    /** Whether a transaction that holds this many connections elsewhere may have a place. */
    boolean hasRoomFor(TransactionOrigin method, int connections) {
        // One transaction with many tenants must not shut out all others, nor may several take the last reserve.
        int limit = size() == 1 || connections > 1 ? limits.total() : limits.second();
        if (!further.isEmpty() && heldConnections() >= limit) {
            return false;
        }
        if (size() < limits.maxHeld(connections)) {
            return true;
        }
        return connections == 0 && (hasSpareFor(method) || (hasNoFirst() && size() < limits.second()));
    }

    /**
     * Lets a transaction with a place hold this many further connections, if there is room. The earliest always may, so that it
     * can finish. The others leave it the reserve, unless they are {@code overdue}: it may be waiting for their locks.
     */
    boolean tryHoldFurther(TransactionId transaction, int count, boolean overdue) {
        if (limits.first() == limits.total()) {
            // Such a limit does not reflect the size of the pool.
            return true;
        }
        boolean admitted =
                further.keySet().stream().findFirst().orElse(transaction).equals(transaction)
                        || further.getOrDefault(transaction, 0) >= count
                        || heldConnections() < (overdue ? limits.total() : limits.second());
        if (admitted) {
            further.merge(transaction, count, Math::max);
        }
        return admitted;
    }

    private int heldConnections() {
        return size() + further.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** A slow method takes all regular places, and must leave some to the others. */
    private boolean hasSpareFor(TransactionOrigin method) {
        return size() < limits.first() + limits.spare() && firstsByMethod.getOrDefault(method, 0) < limits.spare();
    }

    /** Returns the scope in which each transaction took its place, oldest transaction first. */
    List<BranchScope> scopes() {
        return occupants.values().stream()
                .map(occupant -> occupant.scope)
                .sorted(Comparator.comparing(BranchScope::transaction))
                .toList();
    }

    /** Whether the reserve alone is in use. Many callers could keep it so, and no transaction could ever begin here. */
    boolean hasNoFirst() {
        return firstsByMethod.isEmpty() && limits.first() < limits.second();
    }

    /**
     * Gives a place to a transaction that has none. {@link #use} must follow.
     *
     * @param awaited whether a shutdown waits for it
     */
    void add(BranchScope scope, int connections, boolean awaited, Runnable onLeave) {
        occupants.put(scope.transaction(), new Occupant(scope, connections == 0, awaited, onLeave));
        if (connections == 0) {
            firstsByMethod.merge(scope.begunBy(), 1, Integer::sum);
        }
    }

    void use(TransactionId transaction) {
        occupant(transaction).uses++;
    }

    /** Ends one use, and frees the place after the last. */
    void release(TransactionId transaction) {
        Occupant occupant = occupant(transaction);
        if (--occupant.uses == 0) {
            occupants.remove(transaction);
            further.remove(transaction);
            if (occupant.first) {
                firstsByMethod.computeIfPresent(
                        occupant.scope.begunBy(), (method, count) -> count == 1 ? null : count - 1);
            }
            occupant.onLeave.run();
        }
    }

    boolean isAwaited(TransactionId transaction) {
        return contains(transaction) && occupant(transaction).awaited;
    }

    boolean hasAwaited() {
        return occupants.values().stream().anyMatch(occupant -> occupant.awaited);
    }

    private Occupant occupant(TransactionId transaction) {
        Occupant occupant = occupants.get(transaction);
        if (occupant == null) {
            throw new IllegalStateException("transaction " + transaction + " has no place");
        }
        return occupant;
    }
}
