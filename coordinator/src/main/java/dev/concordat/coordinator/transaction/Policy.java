package dev.concordat.coordinator.transaction;

import java.time.Duration;

/**
 * The cluster-wide limits that the state machine applies. They are stored in the log, because differently configured
 * replicas would otherwise compute different states from the same entries.
 *
 * @param maxLifetime the age beyond which an unknown id counts as forgotten, and the maximum timeout
 * @param outcomeRetention how long a finished transaction is retained, at least {@code maxLifetime}
 */
public record Policy(Duration maxLifetime, Duration outcomeRetention) {

    /** The policy that applies until a leader has written its own. */
    public static final Policy DEFAULT = new Policy(Duration.ofHours(1), Duration.ofHours(1));

    public Policy {
        if (maxLifetime.toMillis() <= 0) {
            throw new IllegalArgumentException("max-lifetime must be positive");
        }
        if (outcomeRetention.compareTo(maxLifetime) < 0) {
            throw new IllegalArgumentException("outcome-retention must be at least max-lifetime (R7)");
        }
    }
}
