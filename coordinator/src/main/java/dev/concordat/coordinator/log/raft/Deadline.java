package dev.concordat.coordinator.log.raft;

import java.time.Duration;

/** A deadline on the monotonic clock. */
record Deadline(long nanos) {

    static Deadline in(Duration duration) {
        return new Deadline(System.nanoTime() + duration.toNanos());
    }

    boolean isOver() {
        return nanos - System.nanoTime() <= 0;
    }

    /** Returns the time since the deadline passed. */
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Returns the remaining time, but at least a millisecond, so that a wait can still pick up an available result. */
    Duration left() {
        return Duration.ofNanos(Math.max(1_000_000, nanos - System.nanoTime()));
    }

    Duration atMost(Duration bound) {
        Duration left = left();
        return left.compareTo(bound) < 0 ? left : bound;
    }
}
