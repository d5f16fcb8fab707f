package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.transaction.PropertyViolation;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.TransactionId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Records the posting requested from every branch, and which postings were committed. The balances must match them, and
 * every transaction has all of its legs or none (S16, S17). Only legs that a database has lost may be missing.
 */
final class Ledger {

    /** The posting of one branch. */
    record Posting(int database, int account, long amount) {}

    private final int accounts;
    private final Map<BranchKey, Posting> postings = new LinkedHashMap<>();
    private final Set<BranchKey> committed = new LinkedHashSet<>();
    private final Map<TransactionId, Map<BranchKey, Set<BranchKey>>> audits = new TreeMap<>();

    /**
     * Creates an empty ledger.
     *
     * @param accounts the number of accounts in each database
     */
    Ledger(int accounts) {
        this.accounts = accounts;
    }

    /** Records a posting requested from a branch, possibly again. */
    void recordRequest(BranchKey key, Posting posting) {
        if (posting.amount() != 0) {
            postings.put(key, posting);
        }
    }

    void committed(BranchKey key) {
        if (postings.containsKey(key)) {
            committed.add(key);
        }
    }

    /** Records that a branch of an audit has read and locked every account of a database. */
    void read(BranchKey key, int database) {
        Set<BranchKey> seen = new LinkedHashSet<>();
        for (BranchKey booked : committed) {
            if (posting(booked).database() == database) {
                seen.add(booked);
            }
        }
        audits.computeIfAbsent(key.transaction(), ignored -> new LinkedHashMap<>())
                .put(key, seen);
    }

    /** Checks the sum that a committed audit has read (S17). */
    void audited(TransactionId id, long sum, Predicate<BranchKey> wasLost) {
        Map<BranchKey, Set<BranchKey>> reads = audits.getOrDefault(id, Map.of());
        if (reads.keySet().stream().anyMatch(wasLost)) {
            // The lost branch's locks were lost too, so it could not block changes between the audit's two reads.
            return;
        }
        Set<BranchKey> seen = new LinkedHashSet<>();
        reads.values().forEach(seen::addAll);
        require(
                sum == PostgresModel.INITIAL * Network.SERVICES * accounts + sum(seen),
                "S17: an audit through the protocol has read " + sum);
        transactions(seen).forEach(each -> checkAtomic(each, seen, wasLost, "S17: an audit has read a part of "));
    }

    /** Checks the balances once the simulation is quiescent. */
    void settled(List<PostgresModel> databases, Predicate<BranchKey> wasLost) {
        for (PostgresModel database : databases) {
            for (int account = 0; account < accounts; account++) {
                Posting place = new Posting(database.number, account, 0);
                long booked = committed.stream()
                        .map(this::posting)
                        .filter(posting ->
                                posting.database() == place.database() && posting.account() == place.account())
                        .mapToLong(Posting::amount)
                        .sum();
                require(
                        database.balance(account) == PostgresModel.INITIAL + booked,
                        "S16: the balance is " + database.balance(account) + ", booked is " + booked + ": " + place);
            }
        }
        transactions(committed).forEach(each -> checkAtomic(each, committed, wasLost, "S16: committed is a part of "));
    }

    private Set<TransactionId> transactions(Set<BranchKey> some) {
        Set<TransactionId> ids = new TreeSet<>();
        some.forEach(key -> ids.add(key.transaction()));
        return ids;
    }

    /** Checks that all legs are present and sum to zero. */
    private void checkAtomic(TransactionId id, Set<BranchKey> found, Predicate<BranchKey> wasLost, String otherwise) {
        Set<BranchKey> all = new LinkedHashSet<>();
        postings.keySet().forEach(key -> {
            if (key.transaction().equals(id)) {
                all.add(key);
                require(found.contains(key) || wasLost.test(key), otherwise + id + ", without " + key);
            }
        });
        require(sum(all) == 0, otherwise + id + ": its legs make " + sum(all));
    }

    private long sum(Set<BranchKey> some) {
        return some.stream().mapToLong(key -> posting(key).amount()).sum();
    }

    private Posting posting(BranchKey key) {
        return Objects.requireNonNull(postings.get(key));
    }

    private static void require(boolean holds, String property) {
        if (!holds) {
            throw new PropertyViolation(property);
        }
    }
}
