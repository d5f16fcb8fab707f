package dev.concordat.coordinator.runtime;

import dev.concordat.protocol.internal.EnumNames;

/** The state of a target's circuit breaker. */
public enum CircuitState {
    /** All calls are allowed. */
    CLOSED,
    /** No calls are allowed for now, because the target was unreachable too often. */
    OPEN,
    /** A few calls are allowed, to test whether the target has recovered. */
    HALF_OPEN;

    public String wireName() {
        return EnumNames.wireForm(this);
    }
}
