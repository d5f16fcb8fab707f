package dev.concordat.coordinator.deadline;

import java.time.Duration;

/**
 * The timing of the deadline check.
 *
 * @param interval the time between two checks
 * @param idle the maximum time without a log entry, which ensures that log time advances and followers never see an
 *     idle log
 */
public record DeadlineSettings(Duration interval, Duration idle) {

    public static final DeadlineSettings DEFAULT = new DeadlineSettings(Duration.ofMillis(100), Duration.ofSeconds(2));

    public DeadlineSettings {
        if (interval.toMillis() < 1 || idle.compareTo(interval) < 0) {
            throw new IllegalArgumentException("interval must be at least 1 ms and at most idle");
        }
    }
}
