package dev.concordat.participant.internal.recovery;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a branch that begins now would find somebody who decides about it. If not, it would hold its locks and its
 * prepared slot until there is somebody again, and so it is better refused. Thread-safe.
 */
public final class CoordinatorContact {

    /** By which the clocks of services and coordinators may differ here. */
    private static final Duration CLOCKS = Duration.ofSeconds(1);

    private final Duration patience;
    private final LongSupplier nanos;
    private final InstantSource clock;
    private volatile State state = new Open();
    private volatile Runnable look = () -> {};

    /** Of transactions created up to then nothing new is ever decided. */
    private volatile Instant lostUntil = Instant.MIN;

    private sealed interface State {}

    private record Open() implements State {}

    /** The first registration has not been attempted. */
    private record Unregistered() implements State {}

    /** The coordinators would deliver this instance's orders to instances that cannot execute them. */
    private record Rejected(String reason) implements State {}

    /** Until the time, by the clock of this class. */
    private record Closed(long until) implements State {}

    private record Silent(long since) implements State {}

    /** @param patience how long coordinators may be out of reach before branches are refused; zero for ever */
    public CoordinatorContact(Duration patience) {
        this(patience, System::nanoTime, InstantSource.system());
    }

    CoordinatorContact(Duration patience, LongSupplier nanos, InstantSource clock) {
        this.patience = patience;
        this.nanos = nanos;
        this.clock = clock;
    }

    /**
     * While they are silent, {@code renewal} is run before a branch begins: they may be back, and have been restored. What began
     * until the next renewal that is due would be left to nobody.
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

    /** They know this instance. */
    void answered(Duration closedFor) {
        if (isPositive(closedFor)) {
            lostUntil = clock.instant().plus(closedFor).plus(CLOCKS);
        }
        state = isPositive(closedFor) ? new Closed(nanos.getAsLong() + closedFor.toNanos()) : new Open();
    }

    /** They do not answer, or do not take this instance. Whoever was closed before stays so until it is over. */
    void silent() {
        State before = state;
        boolean isClosed = before instanceof Closed closed && closed.until() - nanos.getAsLong() > 0;
        if (!isClosed && !(before instanceof Rejected)) {
            long since = before instanceof Silent silent ? silent.since() : nanos.getAsLong();
            state = new Silent(since);
        }
    }

    /** The same of a branch of that transaction, which may be older than the restored coordinators' first one. */
    public @Nullable String refusal(TransactionId transaction) {
        String refusal = refusal();
        return refusal == null && !transaction.createdAt().isAfter(lostUntil)
                ? "the coordinators were restored from a backup, and this transaction"
                        + " began before they resumed deciding; start a new transaction"
                : refusal;
    }

    /** Why no branch should begin now, or null if it may. */
    public @Nullable String refusal() {
        State before = state;
        if (!(before instanceof Open || before instanceof Closed)) {
            look.run();
        }
        return known();
    }

    /** Whether a branch may begin, by what is known: asks nobody, for people who look on. */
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
