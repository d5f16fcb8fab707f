package dev.concordat.coordinator.dispatch;

import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock that starts at the wall-clock time and then advances monotonically, so that a clock adjustment neither delays
 * deliveries nor triggers them all.
 */
final class MonotonicClock implements InstantSource {

    private final long startMillis;
    private final long startNanos = System.nanoTime();

    MonotonicClock(InstantSource wall) {
        this.startMillis = wall.millis();
    }

    @Override
    public long millis() {
        return startMillis + (System.nanoTime() - startNanos) / 1_000_000;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
