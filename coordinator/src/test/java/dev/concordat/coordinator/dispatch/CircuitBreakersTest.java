package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.protocol.ParticipantName;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests which targets are retained, and for how long. */
class CircuitBreakersTest {

    private static final CallTarget GONE = new CallTarget(new ParticipantName("gone"), null);
    private static final CallTarget OTHER = new CallTarget(new ParticipantName("other"), null);

    private long now = 1_800_000_000_000L;
    private final CircuitBreakers circuitBreakers =
            new CircuitBreakers(CircuitSettings.DEFAULT, () -> Instant.ofEpochMilli(now));

    private void open(CallTarget callTarget) {
        for (int i = 0; i < CircuitSettings.DEFAULT.window(); i++) {
            if (circuitBreakers.tryAcquire(callTarget)) {
                circuitBreakers.recordFailure(callTarget);
            }
        }
    }

    @Test
    void retainsATargetInUse() {
        open(GONE);
        now += CircuitBreakers.IDLE_EVICTION.toMillis() - 1;

        open(OTHER);

        assertThat(circuitBreakers.stateOf(GONE)).isEqualTo(CircuitState.OPEN);
    }

    @Test
    void evictsALongUnusedTargetWhenAnotherIsAdded() {
        open(GONE);
        now += CircuitBreakers.IDLE_EVICTION.toMillis();

        open(OTHER);

        assertThat(circuitBreakers.stateOf(GONE)).isEqualTo(CircuitState.CLOSED);
        assertThat(circuitBreakers.stateOf(OTHER)).isEqualTo(CircuitState.OPEN);
    }
}
