package dev.concordat.participant.internal.support;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Permits an action, such as a log line, once per interval. Thread-safe. */
public final class RateLimit {

    private final long intervalNanos;
    private final AtomicLong nextAt = new AtomicLong(System.nanoTime());

    public RateLimit(Duration interval) {
        this.intervalNanos = interval.toNanos();
    }

    public boolean tryAcquire() {
        long due = nextAt.get();
        long now = System.nanoTime();
        return now - due >= 0 && nextAt.compareAndSet(due, now + intervalNanos);
    }
}
