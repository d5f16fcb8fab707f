package dev.concordat.verification.chaos.crash;

import dev.concordat.sample.driver.Findings;
import dev.concordat.verification.chaos.crash.DirectTransaction.Entry;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.support.Database;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Compares the databases with the outcomes that the clients have received. An acknowledged transaction is everywhere once, an
 * aborted one is nowhere, and one with an unknown outcome is either. Each run covers all earlier scenarios too. Thread-safe.
 */
final class OutcomeAudit {

    private final Stack stack;
    private final Map<String, DirectTransaction> direct = new ConcurrentHashMap<>();
    private final Map<String, Boolean> outcomes = new ConcurrentHashMap<>();

    OutcomeAudit(Stack stack) {
        this.stack = stack;
    }

    void register(DirectTransaction transaction) {
        direct.put(transaction.id(), transaction);
    }

    /** Whether the test has begun the transaction, and not the transfer service. */
    boolean isDirect(String transaction) {
        return direct.containsKey(transaction);
    }

    void recordOutcome(String transaction, boolean committed) {
        outcomes.put(transaction, committed);
    }

    /** Returns one sentence per violation. Call it only when no transaction is in flight. */
    List<String> violations() {
        Map<String, Set<Entry>> stored = storedEntries();
        List<String> violations = new ArrayList<>(transferViolations());
        direct.forEach((id, transaction) -> {
            Set<Entry> found = stored.getOrDefault(id, Set.of());
            Set<Entry> expected = outcomes.getOrDefault(id, !found.isEmpty()) ? transaction.entries() : Set.of();
            if (!found.equals(expected)) {
                violations.add("S1: the banks have %s of %s, but its client expects %s".formatted(found, id, expected));
            }
        });
        return violations;
    }

    /** A transfer has two entries and a record, or nothing. The scenarios compare the balances to find an aborted one. */
    private List<String> transferViolations() {
        Findings all = stack.ledgers().audit().without(direct.keySet());
        List<String> unbalanced =
                all.unbalanced().stream().filter(id -> !isDirect(id)).toList();
        Findings findings = new Findings(
                all.totalCents(),
                all.initialCents(),
                all.prepared(),
                unbalanced,
                all.wrongBalances(),
                all.posted(),
                all.recorded());
        List<String> violations = new ArrayList<>(findings.violations());
        outcomes.forEach((id, committed) -> {
            if (committed && !isDirect(id) && !findings.recorded().contains(id)) {
                violations.add("S1: an acknowledged transfer is lost: " + id);
            }
        });
        return violations;
    }

    private Map<String, Set<Entry>> storedEntries() {
        Map<String, Set<Entry>> stored = new HashMap<>();
        for (Database bank : List.of(stack.bankDatabase(0), stack.bankDatabase(1))) {
            String name = bank.name().replace('_', '-');
            new JdbcTemplate(new DriverManagerDataSource(bank.url(), bank.user(), bank.password()))
                    .query("select transaction_id, branch, account_id, amount_cents from ledger_entry", row -> {
                        stored.computeIfAbsent(row.getString(1), id -> new HashSet<>())
                                .add(new Entry(name, row.getString(2), row.getInt(3), row.getLong(4)));
                    });
        }
        return stored;
    }
}
