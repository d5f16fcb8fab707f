package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Tracks which followers have recently forwarded requests. A caller on such a follower waits until that node has
 * applied the entry, and often until the transaction has completed, which the leader drives. Thread-safe.
 */
final class ForwardingTracker {

    /** The default time for which callers wait for a completion. */
    static final Duration RECENT_WINDOW = Duration.ofSeconds(5);

    private final LongSupplier nanoTime;
    private final Map<RaftPeerId, Long> lastForwardedAt = new ConcurrentHashMap<>();
    private volatile long lastTransactionAt;

    ForwardingTracker(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastTransactionAt = nanoTime.getAsLong() - RECENT_WINDOW.toNanos() - 1;
    }

    /**
     * Records a request forwarded by the node.
     *
     * @param isTransactional whether it concerned a transaction. Lease renewals do not count, because they arrive constantly at
     *     any node
     */
    void recordForwarded(RaftPeerId node, boolean isTransactional) {
        long now = nanoTime.getAsLong();
        lastForwardedAt.put(node, now);
        if (isTransactional) {
            lastTransactionAt = now;
        }
    }

    boolean isRecent(RaftPeerId node) {
        Long at = lastForwardedAt.get(node);
        return at != null && isRecent(at);
    }

    /** Whether any node has recently forwarded a request about a transaction. */
    boolean hasRecentTransactions() {
        return isRecent(lastTransactionAt);
    }

    private boolean isRecent(long at) {
        return nanoTime.getAsLong() - at <= RECENT_WINDOW.toNanos();
    }
}
