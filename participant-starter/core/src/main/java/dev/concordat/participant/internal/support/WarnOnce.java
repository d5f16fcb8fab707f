package dev.concordat.participant.internal.support;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Permits one warning per key, such as a call site, in each interval. That is a day by default. Thread-safe. */
public final class WarnOnce {

    private static final Duration DAY = Duration.ofDays(1);

    /** Beyond this, the oldest key is forgotten and may be logged again. */
    private static final int MAX_KEYS = 10_000;

    private final ExpiringCache<Object, Boolean> warned;

    public WarnOnce() {
        this(DAY);
    }

    public WarnOnce(Duration interval) {
        this(interval, System::nanoTime);
    }

    /** {@code nanos} is a monotonic clock. */
    public WarnOnce(LongSupplier nanos) {
        this(DAY, nanos);
    }

    public WarnOnce(Duration interval, LongSupplier nanos) {
        this.warned = new ExpiringCache<>(MAX_KEYS, interval, nanos);
    }

    /** Returns whether the caller is to log the warning for this key now. */
    public boolean tryAcquire(Object key) {
        return warned.putIfAbsent(key, true);
    }

    /** Like {@link #tryAcquire(Object)}, for a warning without a key. */
    public boolean tryAcquire() {
        return tryAcquire("");
    }

    public boolean hasWarned(Object key) {
        return warned.get(key).isPresent();
    }
}
