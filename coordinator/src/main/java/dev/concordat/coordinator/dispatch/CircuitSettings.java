package dev.concordat.coordinator.dispatch;

import java.time.Duration;

/**
 * Circuit breaker settings: when a target counts as unreachable, and how often it is then probed.
 *
 * @param window number of calls in the sliding window
 * @param minimumCalls calls needed before the circuit can open
 * @param failurePercent percentage of unreachable results that opens the circuit
 * @param firstWait pause after the circuit first opens; each consecutive opening multiplies it by 1.5
 * @param maxWait maximum pause, so that a recovered target is detected soon
 */
public record CircuitSettings(int window, int minimumCalls, int failurePercent, Duration firstWait, Duration maxWait) {

    public static final CircuitSettings DEFAULT =
            new CircuitSettings(10, 5, 60, Duration.ofSeconds(1), Duration.ofSeconds(4));

    public CircuitSettings {
        if (minimumCalls < 1 || window < minimumCalls) {
            throw new IllegalArgumentException("minimum-calls must be positive and at most window");
        }
        if (failurePercent < 1 || failurePercent > 100) {
            throw new IllegalArgumentException("failure-percent must be 1 to 100");
        }
        if (firstWait.toMillis() < 1 || maxWait.compareTo(firstWait) < 0) {
            throw new IllegalArgumentException("first-wait must be at least 1 ms and at most max-wait");
        }
    }
}
