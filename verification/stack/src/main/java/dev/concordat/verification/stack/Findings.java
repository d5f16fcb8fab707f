package dev.concordat.verification.stack;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The result of an audit of the databases.
 *
 * @param totalCents the sum of all balances
 * @param initialCents the sum of all initial balances
 * @param prepared transactions that are still prepared
 * @param unbalanced transactions that do not have exactly two entries, across all banks, that cancel out
 * @param wrongBalances accounts whose balance is negative or does not match their entries
 * @param booked transactions with ledger entries at the banks
 * @param recorded transactions with a record at the transfer service
 */
public record Findings(
        long totalCents,
        long initialCents,
        List<String> prepared,
        List<String> unbalanced,
        List<String> wrongBalances,
        Set<String> booked,
        Set<String> recorded) {

    public Findings {
        prepared = List.copyOf(prepared);
        unbalanced = List.copyOf(unbalanced);
        wrongBalances = List.copyOf(wrongBalances);
        booked = Set.copyOf(booked);
        recorded = Set.copyOf(recorded);
    }

    /** Returns a copy that ignores the given transactions, which did not go through the transfer service. */
    public Findings without(Set<String> transactions) {
        Set<String> others = new TreeSet<>(booked);
        others.removeAll(transactions);
        return new Findings(totalCents, initialCents, prepared, unbalanced, wrongBalances, others, recorded);
    }

    /** Returns one sentence per problem, or an empty list if there is none. */
    public List<String> complaints() {
        List<String> found = new ArrayList<>();
        complain(
                found,
                totalCents != initialCents,
                "the banks hold %d cents, not %d".formatted(totalCents, initialCents));
        complain(found, !prepared.isEmpty(), "transactions are left prepared: " + prepared);
        complain(found, !unbalanced.isEmpty(), "transactions took effect in part: " + unbalanced);
        complain(found, !wrongBalances.isEmpty(), "balances differ from their ledger: " + wrongBalances);
        complain(found, !booked.equals(recorded), "the banks and the transfer service recorded different transactions");
        return found;
    }

    private static void complain(List<String> found, boolean wrong, String complaint) {
        if (wrong) {
            found.add(complaint);
        }
    }
}
