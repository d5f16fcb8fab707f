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
     * @param read the balances afterwards
     */
    public static List<String> of(Map<String, Long> initial, Collection<Transfer> transfers, Map<String, Long> read) {
        List<String> wrong = new ArrayList<>();
        long before = total(initial);
        long after = total(read);
        if (before != after) {
            wrong.add("the accounts hold %d cents, not %d".formatted(after, before));
        }
        Map<String, Long> least = new TreeMap<>(initial);
        Map<String, Long> most = new TreeMap<>(initial);
        for (Transfer transfer : transfers) {
            if (transfer.fate() != Transfer.Fate.NOT_MOVED) {
                least.merge(transfer.from(), -transfer.cents(), Long::sum);
                most.merge(transfer.to(), transfer.cents(), Long::sum);
            }
            if (transfer.fate() == Transfer.Fate.MOVED) {
                most.merge(transfer.from(), -transfer.cents(), Long::sum);
                least.merge(transfer.to(), transfer.cents(), Long::sum);
            }
        }
        for (Map.Entry<String, Long> account : least.entrySet()) {
            Long balance = read.get(account.getKey());
            long highest = most.getOrDefault(account.getKey(), 0L);
            if (balance == null || balance < 0 || balance < account.getValue() || balance > highest) {
                wrong.add("%s holds %d cents, and by the answers %d to %d"
                        .formatted(account.getKey(), balance, account.getValue(), highest));
            }
        }
        return wrong;
    }

    private static long total(Map<String, Long> balances) {
        return balances.values().stream().mapToLong(Long::longValue).sum();
    }
}
