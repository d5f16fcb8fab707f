package dev.concordat.sample.driver;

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
 * @param posted transactions with ledger entries at the banks
 * @param recorded transactions with a record at the transfer service
 */
public record Findings(
        long totalCents,
        long initialCents,
        List<String> prepared,
        List<String> unbalanced,
        List<String> wrongBalances,
        Set<String> posted,
        Set<String> recorded) {

    public Findings {
        prepared = List.copyOf(prepared);
        unbalanced = List.copyOf(unbalanced);
        wrongBalances = List.copyOf(wrongBalances);
        posted = Set.copyOf(posted);
        recorded = Set.copyOf(recorded);
    }

    /** Returns a copy that ignores the given transactions, which did not go through the transfer service. */
    public Findings without(Set<String> transactions) {
        Set<String> others = new TreeSet<>(posted);
        others.removeAll(transactions);
        return new Findings(totalCents, initialCents, prepared, unbalanced, wrongBalances, others, recorded);
    }

    /** Returns one sentence per problem, or an empty list if there is none. */
    public List<String> violations() {
        List<String> found = new ArrayList<>();
        addIf(found, totalCents != initialCents, "the banks hold %d cents, not %d".formatted(totalCents, initialCents));
        addIf(found, !prepared.isEmpty(), "transactions are left prepared: " + prepared);
        addIf(found, !unbalanced.isEmpty(), "transactions took effect in part: " + unbalanced);
        addIf(found, !wrongBalances.isEmpty(), "balances differ from their ledger: " + wrongBalances);
        addIf(found, !posted.equals(recorded), "the banks and the transfer service recorded different transactions");
        return found;
    }

    private static void addIf(List<String> found, boolean violated, String violation) {
        if (violated) {
            found.add(violation);
        }
    }
}
