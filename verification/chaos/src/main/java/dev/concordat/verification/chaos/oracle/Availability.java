package dev.concordat.verification.chaos.oracle;

import java.time.Duration;

/** Measures the longest time without a final response while clients were sending requests. Thread-safe. */
public final class Availability {

    private long lastResponse = System.nanoTime();
    private long longestGap;
    private boolean active;

    /** Records that clients have started sending requests. */
    public synchronized void begin() {
        lastResponse = System.nanoTime();
        active = true;
    }

    /** Records that a client received a final response. */
    public synchronized void recordResponse() {
        measure();
        lastResponse = System.nanoTime();
    }

    /** Records that clients have stopped sending requests. */
    public synchronized void end() {
        measure();
        active = false;
    }

    /** Returns the longest gap so far. */
    public synchronized Duration longestGap() {
        return Duration.ofNanos(longestGap);
    }

    private void measure() {
        if (active) {
            longestGap = Math.max(longestGap, System.nanoTime() - lastResponse);
        }
    }
}
