package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.protocol.ParticipantName;
import java.time.InstantSource;

/** The circuits of one simulated node, shared by deliveries and voting rounds as in production. */
public final class SteppedCircuits {

    final CircuitBreakers circuitBreakers;

    public SteppedCircuits(CircuitSettings settings, InstantSource clock) {
        this.circuitBreakers = new CircuitBreakers(settings, clock);
    }

    /** Returns whether the circuit of this instance lets calls through. */
    public boolean isClosed(ParticipantName participant, String instance) {
        return circuitBreakers.stateOf(new CallTarget(participant, null, instance)) == CircuitState.CLOSED;
    }
}
