package dev.concordat.coordinator.web.overload;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Computes how long to delay a rejected client's next request: not at all, unless many requests are being rejected. A
 * client that ignores {@code Retry-After} retries in a tight loop, and a thousand such clients would take all CPU time
 * from accepted requests. Thread-safe.
 */
public final class ThrottleSchedule {

    /**
     * The number of rejections per second that causes no delay; they use a twentieth of the CPU time. Above it, all
     * delays grow.
     */
    public static final int PER_SECOND = 250 * Runtime.getRuntime().availableProcessors();

    /** The maximum delay. It is short because the connection may next carry an abort that others wait for. */
    static final long MAX_DELAY_NANOS = 1_500_000_000;

    /** After a quiet period, one second's worth of rejections causes no delay. */
    private static final long BURST_NANOS = 1_000_000_000;

    private static final long INTERVAL_NANOS = BURST_NANOS / PER_SECOND;

    private long nextSlot;
    private boolean started;

    /**
     * Returns the delay for a new connection, whose client may or may not have been rejected before. It waits while
     * others do, but for a random time, so that new connections do not form a burst of their own.
     *
     * @return the delay in nanoseconds
     */
    synchronized long newConnectionDelay(long now) {
        long maxDelay = started ? nextSlot - now : 0;
        return maxDelay <= 0 ? 0 : ThreadLocalRandom.current().nextLong(maxDelay / 2, maxDelay + 1);
    }

    /**
     * Records a rejection.
     *
     * @param now a reading of a monotonic clock
     * @return nanoseconds until the client's next request is read, at most {@link #MAX_DELAY_NANOS}
     */
    synchronized long recordRejection(long now) {
        if (!started || nextSlot - now < -BURST_NANOS) {
            nextSlot = now - BURST_NANOS;
            started = true;
        }
        nextSlot = Math.min(nextSlot - now + INTERVAL_NANOS, MAX_DELAY_NANOS) + now;
        // When the schedule is full, add jitter, or clients rejected together would keep returning together.
        return nextSlot - now == MAX_DELAY_NANOS
                ? ThreadLocalRandom.current().nextLong(MAX_DELAY_NANOS * 3 / 4, MAX_DELAY_NANOS + 1)
                : Math.max(0, nextSlot - now);
    }
}
