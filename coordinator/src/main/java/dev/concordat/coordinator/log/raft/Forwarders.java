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
final class Forwarders {

    /** The default time for which callers wait for a completion. */
    static final Duration LATELY = Duration.ofSeconds(5);

    private final LongSupplier nanoTime;
    private final Map<RaftPeerId, Long> last = new ConcurrentHashMap<>();
    private volatile long lastWork;

    Forwarders(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastWork = nanoTime.getAsLong() - LATELY.toNanos() - 1;
    }

    /**
     * Records a request forwarded by the node.
     *
     * @param isWork whether it concerned a transaction. Lease renewals do not count, because they arrive constantly at
     *     any node
     */
    void passedOn(RaftPeerId node, boolean isWork) {
        long now = nanoTime.getAsLong();
        last.put(node, now);
        if (isWork) {
            lastWork = now;
        }
    }

    boolean isLately(RaftPeerId node) {
        Long at = last.get(node);
        return at != null && isLately(at);
    }

    /** Whether any node has recently forwarded a request about a transaction. */
    boolean hasWork() {
        return isLately(lastWork);
    }

    private boolean isLately(long at) {
        return nanoTime.getAsLong() - at <= LATELY.toNanos();
    }
}
