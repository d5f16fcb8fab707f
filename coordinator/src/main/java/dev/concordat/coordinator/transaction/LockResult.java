package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.Limits;
import dev.concordat.protocol.LockName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link LockOperation}. */
public sealed interface LockResult {

    /** The holder has all requested locks. */
    record Granted(List<Lock> locks) implements LockResult {
        public Granted {
            locks = List.copyOf(locks);
        }
    }

    /** The request is in the queue. */
    record Queued() implements LockResult {}

    /** The lock is released, or the request has left the queue. */
    record Done() implements LockResult {}

    /**
     * The request did not get a lock, or its token is not that of the present holder.
     *
     * @param lock null if the lock is free, but an earlier request has precedence
     */
    record Held(LockName name, @Nullable Lock lock) implements LockResult {}

    /** The lock to renew has ended and is free. */
    record Lost(LockName name) implements LockResult {}

    /** The timed lock belongs to another principal. */
    record NotOwner(LockName name) implements LockResult {}

    /** The request would exceed a limit. */
    record LimitReached(Limit limit) implements LockResult {}

    /** After a restore, no lock is granted while a holder in the lost cluster may still count on it. */
    record Closed(LogTime until) implements LockResult {}

    /** The limits of the lock table. Changing one needs a new feature level, because replicas must agree. */
    enum Limit {
        LOCKS_OF_TRANSACTION(Limits.MAX_LOCKS),
        LOCKS(100_000),
        WAITERS_OF_LOCK(1_024),
        WAITERS(4_096);

        private final int maximum;

        Limit(int maximum) {
            this.maximum = maximum;
        }

        public int maximum() {
            return maximum;
        }
    }
}
