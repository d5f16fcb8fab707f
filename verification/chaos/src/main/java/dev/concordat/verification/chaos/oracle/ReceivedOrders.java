package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records the orders that the stub participant received for each branch. Thread-safe. */
public final class ReceivedOrders {

    private final Map<Key, BranchOrders> branches = new ConcurrentHashMap<>();

    /** Identifies a branch. */
    public record Key(String transaction, String branch) {}

    /** An order from a coordinator to a participant. */
    public enum OrderKind {
        PREPARE,
        COMMIT,
        ABORT
    }

    /** The counts of each order for one branch, and whether it voted prepared. */
    private static final class BranchOrders {
        private final Map<OrderKind, Integer> counts = new EnumMap<>(OrderKind.class);
        private boolean mayCommit;
    }

    /** Records that the branch voted prepared, in a client's branch list or in a voting round. */
    public void recordVote(Key key) {
        BranchOrders orders = branches.computeIfAbsent(key, unused -> new BranchOrders());
        synchronized (orders) {
            orders.mayCommit = true;
        }
    }

    /** Records an order and returns how often it was received before. */
    int recordOrder(Key key, OrderKind orderKind) {
        BranchOrders orders = branches.computeIfAbsent(key, unused -> new BranchOrders());
        synchronized (orders) {
            return orders.counts.merge(orderKind, 1, Integer::sum) - 1;
        }
    }

    boolean hasReceived(Key key, OrderKind orderKind) {
        BranchOrders orders = branches.get(key);
        if (orders == null) {
            return false;
        }
        synchronized (orders) {
            return orders.counts.containsKey(orderKind);
        }
    }

    /** Returns violations within single branches: both commit and abort, or a commit without a prepared vote. */
    public List<String> contradictions() {
        List<String> violations = new ArrayList<>();
        branches.forEach((key, orders) -> {
            synchronized (orders) {
                if (orders.counts.containsKey(OrderKind.COMMIT) && orders.counts.containsKey(OrderKind.ABORT)) {
                    violations.add(key + " was told to commit and to abort: " + orders.counts);
                }
                if (orders.counts.containsKey(OrderKind.COMMIT) && !orders.mayCommit) {
                    violations.add(key + " was told to commit, but never voted for it");
                }
            }
        });
        return violations;
    }

    /** Returns the transactions with a branch that received the given order. */
    List<String> transactionsWith(OrderKind orderKind) {
        return branches.keySet().stream()
                .filter(key -> hasReceived(key, orderKind))
                .map(Key::transaction)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the transaction's prepared branches that have not received a commit. */
    List<Key> awaitingCommit(String transaction) {
        return branches.entrySet().stream()
                .filter(entry -> entry.getKey().transaction().equals(transaction))
                .filter(entry -> {
                    synchronized (entry.getValue()) {
                        return entry.getValue().mayCommit
                                && !entry.getValue().counts.containsKey(OrderKind.COMMIT);
                    }
                })
                .map(Map.Entry::getKey)
                .toList();
    }
}
