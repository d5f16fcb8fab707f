package dev.concordat.test.internal.coordinator;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A bounded wait for a condition. */
public final class Wait {

    private Wait() {}

    /** Returns whether the condition held before the time was up or the thread was interrupted. */
    public static boolean until(Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long pause = 1; !condition.getAsBoolean(); pause = Math.min(pause + 1, 20)) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
        }
        return true;
    }
}
