package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.CallCount;
import dev.concordat.protocol.internal.TicketContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The ticket of a plain REST caller's transaction, and its reported calls. Guarded by the lock of the transaction. */
final class Calls {

    private final String ticket = TicketContext.newTicket();
    private final Set<String> ids = new HashSet<>();
    private final Map<BranchId, Long> receipts = new HashMap<>();

    String ticket() {
        return ticket;
    }

    int count() {
        return ids.size();
    }

    boolean contains(String call) {
        return ids.contains(call);
    }

    void add(String call, Map<BranchId, Long> sums) {
        if (ids.size() == CallCount.MAX) {
            throw new Problem(413, "too-large", "A transaction has at most " + CallCount.MAX + " calls.");
        }
        ids.add(call);
        sums.forEach((branch, sum) -> receipts.merge(branch, sum, Long::sum));
    }

    Map<BranchId, Long> receipts() {
        return Map.copyOf(receipts);
    }
}
