package dev.concordat.coordinator.log.raft;

import java.time.Duration;

/** A deadline on the monotonic clock. */
record Deadline(long nanos) {

    static Deadline after(Duration duration) {
        return new Deadline(System.nanoTime() + duration.toNanos());
    }

    boolean isExpired() {
        return nanos - System.nanoTime() <= 0;
    }

    /** Returns the time since the deadline passed. */
    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Returns the remaining time, but at least a millisecond, so that a wait can still pick up an available result. */
    Duration remaining() {
        return Duration.ofNanos(Math.max(1_000_000, nanos - System.nanoTime()));
    }

    Duration remainingAtMost(Duration limit) {
        Duration remaining = remaining();
        return remaining.compareTo(limit) < 0 ? remaining : limit;
    }
}
