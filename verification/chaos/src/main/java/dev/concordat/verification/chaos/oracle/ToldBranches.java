package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records the orders that the stub participant received for each branch. Thread-safe. */
public final class ToldBranches {

    private final Map<Key, Told> branches = new ConcurrentHashMap<>();

    /** Identifies a branch. */
    public record Key(String transaction, String branch) {}

    /** An order from a coordinator to a participant. */
    public enum Verb {
        PREPARE,
        COMMIT,
        ABORT
    }

    /** The counts of each order for one branch, and whether it voted prepared. */
    private static final class Told {
        private final Map<Verb, Integer> counts = new EnumMap<>(Verb.class);
        private boolean mayCommit;
    }

    /** Records that the branch voted prepared, in a client's branch list or in a voting round. */
    public void voted(Key key) {
        Told told = branches.computeIfAbsent(key, unused -> new Told());
        synchronized (told) {
            told.mayCommit = true;
        }
    }

    /** Records an order and returns how often it was received before. */
    int told(Key key, Verb verb) {
        Told told = branches.computeIfAbsent(key, unused -> new Told());
        synchronized (told) {
            return told.counts.merge(verb, 1, Integer::sum) - 1;
        }
    }

    boolean wasTold(Key key, Verb verb) {
        Told told = branches.get(key);
        if (told == null) {
            return false;
        }
        synchronized (told) {
            return told.counts.containsKey(verb);
        }
    }

    /** Returns violations within single branches: both commit and abort, or a commit without a prepared vote. */
    public List<String> contradictions() {
        List<String> wrong = new ArrayList<>();
        branches.forEach((key, told) -> {
            synchronized (told) {
                if (told.counts.containsKey(Verb.COMMIT) && told.counts.containsKey(Verb.ABORT)) {
                    wrong.add(key + " was told to commit and to abort: " + told.counts);
                }
                if (told.counts.containsKey(Verb.COMMIT) && !told.mayCommit) {
                    wrong.add(key + " was told to commit, but never voted for it");
                }
            }
        });
        return wrong;
    }

    /** Returns the transactions with a branch that received the given order. */
    List<String> transactionsTold(Verb verb) {
        return branches.keySet().stream()
                .filter(key -> wasTold(key, verb))
                .map(Key::transaction)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the transaction's prepared branches that have not received a commit. */
    List<Key> notToldToCommit(String transaction) {
        return branches.entrySet().stream()
                .filter(entry -> entry.getKey().transaction().equals(transaction))
                .filter(entry -> {
                    synchronized (entry.getValue()) {
                        return entry.getValue().mayCommit
                                && !entry.getValue().counts.containsKey(Verb.COMMIT);
                    }
                })
                .map(Map.Entry::getKey)
                .toList();
    }
}
