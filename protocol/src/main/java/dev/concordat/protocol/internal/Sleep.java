package dev.concordat.protocol.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Sleeps in code that cannot throw {@link InterruptedException}. */
public final class Sleep {

    private Sleep() {}

    /** Returns false if the thread was interrupted, and keeps its interrupt status. */
    public static boolean unlessInterrupted(Duration duration) {
        try {
            TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !Thread.currentThread().isInterrupted();
    }
}
