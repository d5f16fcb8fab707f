package dev.concordat.participant.internal.recovery;

import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether one cluster is available to decide a branch that begins now. Without one, the branch would hold its
 * locks and its slot until a coordinator is back, so it is refused instead. Thread-safe.
 */
public final class ClusterContact {

    /** The tolerated clock skew between services and coordinators. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

    private final Duration outageTimeout;
    private final LongSupplier nanoClock;
    private final InstantSource clock;
    private volatile State state = new Unregistered();

    /**
     * Runs before the first branch, which may be before the application has started, and before each branch while the
     * coordinators are unreachable. They may be back and restored from a backup, and branches begun before the next scheduled
     * renewal would then never be decided.
     */
    private final Runnable leaseRenewal;

    /** No new decision is ever made for a transaction created at or before this time. */
    private volatile Instant restoreCutoff = Instant.MIN;

    private volatile @Nullable ClockReading clusterTime;

    /** The cluster's log time was at least {@code millis} when the monotonic clock showed {@code nanos}. */
    private record ClockReading(long millis, long nanos) {}

    private sealed interface State {}

    private record Open() implements State {}

    /** The first registration has not been attempted. */
    private record Unregistered() implements State {}

    /** No registration has reached a coordinator, so there is probably none. */
    private record Absent(String problem) implements State {}

    /** The coordinators deny this instance, or would deliver its orders to instances that cannot execute them. */
    private record Rejected(String reason) implements State {}

    /** Restored coordinators accept no new transactions before {@code until}, a reading of {@code nanos}. */
    private record Closed(long until) implements State {}

    private record Unreachable(long since) implements State {}

    /** Branches are refused once the coordinators are unreachable for {@code outageTimeout}; zero means never. */
    ClusterContact(Duration outageTimeout, Runnable leaseRenewal, LongSupplier nanoClock, InstantSource clock) {
        this.outageTimeout = outageTimeout;
        this.leaseRenewal = leaseRenewal;
        this.nanoClock = nanoClock;
        this.clock = clock;
    }

    /** No branch may begin until a registration succeeds. */
    void onRejected(String reason) {
        state = new Rejected(reason);
    }

    /** Records the log time of a registration that has just been confirmed. */
    void onClusterTime(Instant time) {
        clusterTime = new ClockReading(time.toEpochMilli(), nanoClock.getAsLong());
    }

    /** Records that the coordinators know this instance. */
    void onRegistered(Duration closedFor) {
        if (isPositive(closedFor)) {
            restoreCutoff = clock.instant().plus(closedFor).plus(MAX_CLOCK_SKEW);
        }
        state = isPositive(closedFor) ? new Closed(nanoClock.getAsLong() + closedFor.toNanos()) : new Open();
    }

    /** Records that no node took the registration. That is tolerated as an outage only if one may have taken an earlier one. */
    void onUndelivered(String problem) {
        State previous = state;
        if (isPositive(outageTimeout) && (previous instanceof Unregistered || previous instanceof Absent)) {
            state = new Absent(problem);
        } else {
            onUnreachable();
        }
    }

    /**
     * Records that the coordinators did not respond or did not accept this instance. A closed period after a restore
     * still runs to its end.
     */
    void onUnreachable() {
        State previous = state;
        boolean isClosed = previous instanceof Closed closed && closed.until() - nanoClock.getAsLong() > 0;
        if (!isClosed && !(previous instanceof Rejected)) {
            long since = previous instanceof Unreachable unreachable ? unreachable.since() : nanoClock.getAsLong();
            state = new Unreachable(since);
        }
    }

    /**
     * Like {@link #refusal()}, for a branch of this transaction, which may predate the first one that restored
     * coordinators decide.
     */
    public @Nullable String refusal(TransactionId transaction) {
        String refusal = refusal();
        if (refusal == null && isFromTheFuture(transaction)) {
            // The monotonic clock pauses while a machine is suspended, so only a new reading counts.
            leaseRenewal.run();
            if (isFromTheFuture(transaction)) {
                return "the transaction's id was created at " + transaction.createdAt()
                        + ", more than 5 minutes ahead of"
                        + " the coordinators. Correct the clock of the service that began it, or theirs";
            }
        }
        return refusal == null && !transaction.createdAt().isAfter(restoreCutoff)
                ? "the coordinators were restored from a backup, and this transaction"
                        + " began before they resumed deciding; start a new transaction"
                : refusal;
    }

    /** The coordinators neither commit nor abort such a transaction, so its branches would keep their locks until its time. */
    private boolean isFromTheFuture(TransactionId transaction) {
        ClockReading reading = clusterTime;
        return reading != null
                && transaction.createdAtMillis() - Limits.MAX_AHEAD.toMillis()
                        > reading.millis() + TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - reading.nanos());
    }

    /** Returns the reason why no branch should begin now, or null if one may. */
    public @Nullable String refusal() {
        State previous = state;
        if (!(previous instanceof Open || previous instanceof Closed)) {
            leaseRenewal.run();
        }
        return lastKnownRefusal();
    }

    /** Whether a branch may begin, according to the last known state. Sends no request, for monitoring. */
    public boolean isOpen() {
        return lastKnownRefusal() == null;
    }

    private @Nullable String lastKnownRefusal() {
        State current = state;
        if (current instanceof Rejected rejected) {
            return rejected.reason();
        }
        if (current instanceof Absent absent) {
            return "this instance has not reached a coordinator since its start (" + absent.problem()
                    + "). On a developer's machine, the test kit's DevelopmentCoordinator can replace one; see docs/using/test-kit.md";
        }
        if (current instanceof Closed closed) {
            Duration remaining = Duration.ofNanos(closed.until() - nanoClock.getAsLong());
            return isPositive(remaining)
                    ? "the coordinators were restored from a backup and accept no new transactions for another "
                            + (remaining.toSeconds() + 1) + " s"
                    : null;
        }
        if (current instanceof Unreachable unreachable && isPositive(outageTimeout)) {
            Duration outage = Duration.ofNanos(nanoClock.getAsLong() - unreachable.since());
            return outage.compareTo(outageTimeout) > 0
                    ? "no coordinator has accepted this instance's registration for " + outage.toSeconds()
                            + " s (see the log for the cause), so prepared branches could not be finished"
                    : null;
        }
        return null;
    }

    private static boolean isPositive(Duration duration) {
        return duration.compareTo(Duration.ZERO) > 0;
    }
}
