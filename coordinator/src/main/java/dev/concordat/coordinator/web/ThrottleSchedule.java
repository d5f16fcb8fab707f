package dev.concordat.coordinator.web;

import java.util.concurrent.ThreadLocalRandom;

/**
 * When somebody who was refused is heard again: at once, unless many are refused. Who asks again as soon as he is refused, whatever he
 * is told, makes a loop, and a thousand of them would take all processors from those who got in. Thread-safe.
 */
public final class ThrottleSchedule {

    /** Refusals in a second after which nobody waits: they take a twentieth of the processors. With more, all wait longer. */
    public static final int PER_SECOND = 250 * Runtime.getRuntime().availableProcessors();

    /** Over the same connection may come an abort, which others wait for. */
    static final long LONGEST = 1_500_000_000;

    /** As many as a second has are told at once when there was nobody before. */
    private static final long BURST = 1_000_000_000;

    private static final long EACH = BURST / PER_SECOND;

    private long next;
    private boolean begun;

    /**
     * How long somebody waits who may have been refused before or not: while others do, and not until the same moment as all who
     * are new, or they would be a crowd of their own.
     *
     * @return nanoseconds, at random
     */
    synchronized long ofNewcomer(long now) {
        long last = begun ? next - now : 0;
        return last <= 0 ? 0 : ThreadLocalRandom.current().nextLong(last / 2, last + 1);
    }

    /**
     * Another one is refused.
     *
     * @param now a reading of a monotonic clock
     * @return nanoseconds until he is heard again, {@link #LONGEST} at most
     */
    synchronized long take(long now) {
        if (!begun || next - now < -BURST) {
            next = now - BURST;
            begun = true;
        }
        next = Math.min(next - now + EACH, LONGEST) + now;
        // With no turns left, those who were refused together would come back together, time after time.
        return next - now == LONGEST
                ? ThreadLocalRandom.current().nextLong(LONGEST * 3 / 4, LONGEST + 1)
                : Math.max(0, next - now);
    }
}
