package dev.concordat.coordinator.runtime;

/** The state of a target's circuit breaker. */
public enum CircuitState {
    /** All calls are allowed. */
    CLOSED("closed"),
    /** No calls are allowed for now, because the target was unreachable too often. */
    OPEN("open"),
    /** A few calls are allowed, to test whether the target has recovered. */
    HALF_OPEN("half-open");

    private final String wireName;

    CircuitState(String wireName) {
        this.wireName = wireName;
    }

    public String wireName() {
        return wireName;
    }
}
