package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Verifies a history of transfers against balances that were read with no transfer in flight. Money must be conserved,
 * and each balance must match the responses (S16, S23). Pure.
 */
public final class BankCheck {

    private BankCheck() {}

    /**
     * Returns one sentence per violation.
     *
     * @param initial the balances before the first transfer, in cents
     * @param actual the balances afterwards
     */
    public static List<String> of(Map<String, Long> initial, Collection<Transfer> transfers, Map<String, Long> actual) {
        List<String> violations = new ArrayList<>();
        long before = total(initial);
        long after = total(actual);
        if (before != after) {
            violations.add("the accounts hold %d cents, not %d".formatted(after, before));
        }
        Map<String, Long> lowerLimits = new TreeMap<>(initial);
        Map<String, Long> upperLimits = new TreeMap<>(initial);
        for (Transfer transfer : transfers) {
            if (transfer.outcome() != Transfer.Outcome.NOT_MOVED) {
                lowerLimits.merge(transfer.from(), -transfer.cents(), Long::sum);
                upperLimits.merge(transfer.to(), transfer.cents(), Long::sum);
            }
            if (transfer.outcome() == Transfer.Outcome.MOVED) {
                upperLimits.merge(transfer.from(), -transfer.cents(), Long::sum);
                lowerLimits.merge(transfer.to(), transfer.cents(), Long::sum);
            }
        }
        for (Map.Entry<String, Long> account : lowerLimits.entrySet()) {
            Long balance = actual.get(account.getKey());
            long highest = upperLimits.getOrDefault(account.getKey(), 0L);
            if (balance == null || balance < 0 || balance < account.getValue() || balance > highest) {
                violations.add("%s holds %d cents, and by the answers %d to %d"
                        .formatted(account.getKey(), balance, account.getValue(), highest));
            }
        }
        return violations;
    }

    private static long total(Map<String, Long> balances) {
        return balances.values().stream().mapToLong(Long::longValue).sum();
    }
}
