package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.Limits;
import java.time.Duration;

/**
 * The limits of delivery and voting rounds ({@code concordat.dispatch.*}).
 *
 * @param maxBatch branches per call, at most the protocol's limit
 * @param maxConcurrentCalls in-flight calls per target; a target is a participant, or one of its callback addresses
 * @param firstBackOff delay after the first failure; each further failure doubles it, and jitter subtracts up to half
 * @param maxBackOff maximum delay between two attempts for one branch
 * @param circuit when a target counts as unreachable
 * @param unreachableAfter how long a voting round keeps trying to connect to a target
 */
public record DispatchSettings(
        int maxBatch,
        int maxConcurrentCalls,
        Duration firstBackOff,
        Duration maxBackOff,
        CircuitSettings circuit,
        Duration unreachableAfter) {

    public static final DispatchSettings DEFAULT = new DispatchSettings(
            Limits.MAX_CALLBACK_BRANCHES,
            4,
            Duration.ofMillis(100),
            Duration.ofSeconds(30),
            CircuitSettings.DEFAULT,
            Duration.ofSeconds(1));

    public DispatchSettings {
        if (maxBatch < 1 || maxBatch > Limits.MAX_CALLBACK_BRANCHES) {
            throw new IllegalArgumentException("max-batch must be 1 to " + Limits.MAX_CALLBACK_BRANCHES);
        }
        if (maxConcurrentCalls < 1) {
            throw new IllegalArgumentException("max-concurrent-calls must be positive");
        }
        if (!firstBackOff.isPositive() || maxBackOff.compareTo(firstBackOff) < 0) {
            throw new IllegalArgumentException("first-back-off must be positive and at most max-back-off");
        }
        if (!unreachableAfter.isPositive()) {
            throw new IllegalArgumentException("unreachable-after must be positive");
        }
    }
}
