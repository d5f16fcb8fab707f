package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request that waits for all of its locks.
 *
 * @param request the id of the {@link Command.Locking} command
 * @param arrival its position among all waiters; a lower one came earlier
 * @param ttl how long a timed lock is held from its grant; null for a transaction
 * @param until when the request leaves the queue
 */
public record LockWaiter(
        long request,
        long arrival,
        LockHolder holder,
        List<LockName> names,
        @Nullable Duration ttl,
        LogTime since,
        LogTime until)
        implements Comparable<LockWaiter> {

    public LockWaiter {
        names = List.copyOf(names);
        if ((ttl == null) != (holder instanceof LockHolder.Transaction)) {
            throw new IllegalArgumentException("I18: a timed lock expires, and a transaction lock does not (R11)");
        }
    }

    @Override
    public int compareTo(LockWaiter other) {
        return Long.compare(arrival, other.arrival);
    }
}
