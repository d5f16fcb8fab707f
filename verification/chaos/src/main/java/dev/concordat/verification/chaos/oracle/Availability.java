package dev.concordat.verification.chaos.oracle;

import java.time.Duration;

/** Measures the longest time without a final response while clients were sending requests. Thread-safe. */
public final class Availability {

    private long last = System.nanoTime();
    private long worst;
    private boolean asking;

    /** Records that clients have started sending requests. */
    public synchronized void begin() {
        last = System.nanoTime();
        asking = true;
    }

    /** Records that a client received a final response. */
    public synchronized void answered() {
        measure();
        last = System.nanoTime();
    }

    /** Records that clients have stopped sending requests. */
    public synchronized void end() {
        measure();
        asking = false;
    }

    /** Returns the longest gap so far. */
    public synchronized Duration worst() {
        return Duration.ofNanos(worst);
    }

    private void measure() {
        if (asking) {
            worst = Math.max(worst, System.nanoTime() - last);
        }
    }
}
