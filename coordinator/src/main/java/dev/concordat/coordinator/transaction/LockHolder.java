package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;
import java.util.Comparator;

/** The party that holds or requests a lock. Requests of equal holders are re-entrant. */
public sealed interface LockHolder extends Comparable<LockHolder> {

    @Override
    default int compareTo(LockHolder other) {
        return switch (this) {
            case Transaction self ->
                other instanceof Transaction that ? self.id().compareTo(that.id()) : -1;
            case Timed self -> other instanceof Timed that ? Timed.ORDER.compare(self, that) : 1;
        };
    }

    /** A transaction, which keeps its locks until it is finished (R11). */
    record Transaction(TransactionId id) implements LockHolder {}

    /**
     * The holder of a timed lock.
     *
     * @param owner the calling principal, or {@link Header#ANONYMOUS}
     */
    record Timed(String name, String owner) implements LockHolder {

        private static final Comparator<Timed> ORDER =
                Comparator.comparing(Timed::name).thenComparing(Timed::owner);

        public boolean isModifiableBy(String principal) {
            return owner.equals(Header.ANONYMOUS) || owner.equals(principal);
        }
    }
}
