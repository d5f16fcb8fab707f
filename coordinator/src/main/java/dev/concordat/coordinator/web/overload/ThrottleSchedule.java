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
    static final long LONGEST = 1_500_000_000;

    /** After a quiet period, one second's worth of rejections causes no delay. */
    private static final long BURST = 1_000_000_000;

    private static final long EACH = BURST / PER_SECOND;

    private long next;
    private boolean begun;

    /**
     * Returns the delay for a new connection, whose client may or may not have been rejected before. It waits while
     * others do, but for a random time, so that new connections do not form a burst of their own.
     *
     * @return the delay in nanoseconds
     */
    synchronized long ofNewcomer(long now) {
        long last = begun ? next - now : 0;
        return last <= 0 ? 0 : ThreadLocalRandom.current().nextLong(last / 2, last + 1);
    }

    /**
     * Records a rejection.
     *
     * @param now a reading of a monotonic clock
     * @return nanoseconds until the client's next request is read, at most {@link #LONGEST}
     */
    synchronized long take(long now) {
        if (!begun || next - now < -BURST) {
            next = now - BURST;
            begun = true;
        }
        next = Math.min(next - now + EACH, LONGEST) + now;
        // When the schedule is full, add jitter, or clients rejected together would keep returning together.
        return next - now == LONGEST
                ? ThreadLocalRandom.current().nextLong(LONGEST * 3 / 4, LONGEST + 1)
                : Math.max(0, next - now);
    }
}
