package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The content of a {@link Command.Locking} command. */
public sealed interface LockOperation {

    /** A request for locks, which may have to wait. */
    sealed interface Acquire extends LockOperation {

        LockHolder holder();

        List<LockName> names();

        /** Returns how long the request stays in the queue; zero if it does not queue. */
        Duration maxWait();

        default Acquire withoutWait() {
            return switch (this) {
                case AcquireForTransaction locking ->
                    new AcquireForTransaction(locking.begin(), names(), Duration.ZERO);
                case AcquireTimed timed -> new AcquireTimed(timed.name(), timed.holder(), timed.ttl(), Duration.ZERO);
            };
        }
    }

    /**
     * Acquires all of the locks or none, and begins the transaction if it is unknown.
     *
     * @param begin the transaction and the calling principal, with the name and timeout for a new transaction
     */
    record AcquireForTransaction(Command.Begin begin, List<LockName> names, Duration maxWait) implements Acquire {

        public AcquireForTransaction {
            names = List.copyOf(new TreeSet<>(names));
        }

        @Override
        public LockHolder holder() {
            return new LockHolder.Transaction(begin.id());
        }
    }

    /** Acquires a timed lock, or renews it if the holder has it. The ttl starts at the grant. */
    record AcquireTimed(LockName name, LockHolder.Timed holder, Duration ttl, Duration maxWait) implements Acquire {

        @Override
        public List<LockName> names() {
            return List.of(name);
        }
    }

    /** Lets a timed lock end {@code ttl} from now, provided that the token is still current. */
    record Renew(LockName name, LockHolder.Timed holder, long token, Duration ttl) implements LockOperation {}

    /**
     * Releases a timed lock, provided that the token is still current.
     *
     * @param principal the caller, or {@link Header#ANONYMOUS}
     * @param operator the caller's name if it may release the locks of other principals, otherwise null
     */
    record Release(
            LockName name,
            long token,
            String principal,
            @Nullable String operator) implements LockOperation {}

    /** Removes the request with the command's id from the queue. Locks that it was granted stay held. */
    record StopWaiting() implements LockOperation {}
}
