package dev.concordat.participant.internal.recovery;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether one cluster is available to decide a branch that begins now. Without one, the branch would hold its
 * locks and its slot until a coordinator is back, so it is refused instead. Thread-safe.
 */
public final class ClusterContact {

    /** The tolerated clock skew between services and coordinators. */
    private static final Duration CLOCKS = Duration.ofSeconds(1);

    private final Duration patience;
    private final LongSupplier nanos;
    private final InstantSource clock;
    private volatile State state = new Open();
    private volatile Runnable look = () -> {};

    /** No new decision is ever made for a transaction created at or before this time. */
    private volatile Instant lostUntil = Instant.MIN;

    private sealed interface State {}

    private record Open() implements State {}

    /** The first registration has not been attempted. */
    private record Unregistered() implements State {}

    /** The coordinators would deliver this instance's orders to instances that cannot execute them. */
    private record Rejected(String reason) implements State {}

    /** Restored coordinators accept no new transactions before {@code until}, a reading of {@code nanos}. */
    private record Closed(long until) implements State {}

    private record Silent(long since) implements State {}

    /**
     * Creates a tracker that uses the system clocks.
     *
     * @param patience how long the coordinators may be unreachable before branches are refused; zero means no limit
     */
    public ClusterContact(Duration patience) {
        this(patience, System::nanoTime, InstantSource.system());
    }

    ClusterContact(Duration patience, LongSupplier nanos, InstantSource clock) {
        this.patience = patience;
        this.nanos = nanos;
        this.clock = clock;
    }

    /**
     * Sets the renewal that runs before a branch begins while the coordinators are unreachable. They may be back and
     * restored from a backup, and branches begun before the next scheduled renewal would then never be decided.
     */
    public void lookBy(Runnable renewal) {
        look = renewal;
    }

    /** Runs {@code registration} before the first branch begins, which may be before the application has started. */
    public void registerFirstBy(Runnable registration) {
        look = registration;
        state = new Unregistered();
    }

    /** No branch may begin until a registration succeeds. */
    void rejected(String reason) {
        state = new Rejected(reason);
    }

    /** Records that the coordinators know this instance. */
    void answered(Duration closedFor) {
        if (isPositive(closedFor)) {
            lostUntil = clock.instant().plus(closedFor).plus(CLOCKS);
        }
        state = isPositive(closedFor) ? new Closed(nanos.getAsLong() + closedFor.toNanos()) : new Open();
    }

    /**
     * Records that the coordinators did not respond or did not accept this instance. A closed period after a restore
     * still runs to its end.
     */
    void silent() {
        State before = state;
        boolean isClosed = before instanceof Closed closed && closed.until() - nanos.getAsLong() > 0;
        if (!isClosed && !(before instanceof Rejected)) {
            long since = before instanceof Silent silent ? silent.since() : nanos.getAsLong();
            state = new Silent(since);
        }
    }

    /**
     * Like {@link #refusal()}, for a branch of this transaction, which may predate the first one that restored
     * coordinators decide.
     */
    public @Nullable String refusal(TransactionId transaction) {
        String refusal = refusal();
        return refusal == null && !transaction.createdAt().isAfter(lostUntil)
                ? "the coordinators were restored from a backup, and this transaction"
                        + " began before they resumed deciding; start a new transaction"
                : refusal;
    }

    /** Returns the reason why no branch should begin now, or null if one may. */
    public @Nullable String refusal() {
        State before = state;
        if (!(before instanceof Open || before instanceof Closed)) {
            look.run();
        }
        return known();
    }

    /** Whether a branch may begin, according to the last known state. Sends no request, for monitoring. */
    public boolean isOpen() {
        return known() == null;
    }

    private @Nullable String known() {
        State now = state;
        if (now instanceof Rejected rejected) {
            return rejected.reason();
        }
        if (now instanceof Closed closed) {
            Duration left = Duration.ofNanos(closed.until() - nanos.getAsLong());
            return isPositive(left)
                    ? "the coordinators were restored from a backup and accept no new transactions for another "
                            + (left.toSeconds() + 1) + " s"
                    : null;
        }
        if (now instanceof Silent silent && isPositive(patience)) {
            Duration silence = Duration.ofNanos(nanos.getAsLong() - silent.since());
            return silence.compareTo(patience) > 0
                    ? "no coordinator has accepted this instance's registration for " + silence.toSeconds()
                            + " s (see the log for the cause), so prepared branches could not be finished"
                    : null;
        }
        return null;
    }

    private static boolean isPositive(Duration duration) {
        return duration.compareTo(Duration.ZERO) > 0;
    }
}
