package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests when a circuit opens and closes. {@link CircuitBreakersTest} covers how long targets are retained. */
class CircuitTransitionsTest {

    private static final CircuitSettings SETTINGS = CircuitSettings.DEFAULT;
    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final CallTarget TARGET = new CallTarget(BANK, null);

    private long now = FakeCore.START;
    private final CircuitBreakers circuitBreakers = new CircuitBreakers(SETTINGS, () -> Instant.ofEpochMilli(now));

    private void deliver(CallResult result, int times) {
        for (int i = 0; i < times && circuitBreakers.tryAcquire(TARGET); i++) {
            circuitBreakers.recordResult(TARGET, result);
        }
    }

    @Test
    void aTargetThatWasNeverCalledIsClosed() {
        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
    }

    @Test
    void timeoutsAndRefusedConnectionsOpenTheCircuit() {
        deliver(new CallResult.NoResponse("silence"), 3);
        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
        deliver(new CallResult.NotReached("refused"), 2);

        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.OPEN);
        assertThat(circuitBreakers.tryAcquire(TARGET)).isFalse();
    }

    @Test
    void anyResponseCountsAsReachable() {
        deliver(new CallResult.Unusable("status 500"), SETTINGS.window());
        deliver(new CallResult.NotReached("refused"), 4);
        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
    }

    @Test
    void allowsOneProbeAtATimeWithGrowingWaits() {
        deliver(new CallResult.NotReached("refused"), SETTINGS.minimumCalls());
        for (Duration wait : new Duration[] {
            Duration.ofMillis(1_000),
            Duration.ofMillis(1_500),
            Duration.ofMillis(2_250),
            Duration.ofMillis(3_375),
            Duration.ofMillis(4_000),
            Duration.ofMillis(4_000)
        }) {
            now += wait.toMillis() - 1;
            assertThat(circuitBreakers.tryAcquire(TARGET)).as("before %s", wait).isFalse();
            now += 2;
            assertThat(circuitBreakers.tryAcquire(TARGET)).as("after %s", wait).isTrue();
            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.HALF_OPEN);
            assertThat(circuitBreakers.tryAcquire(TARGET)).as("a second one").isFalse();
            circuitBreakers.recordFailure(TARGET);
            assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.OPEN);
        }
    }

    @Test
    void recheckAllowsOneProbeImmediately() {
        deliver(new CallResult.NotReached("refused"), SETTINGS.minimumCalls());

        circuitBreakers.allowProbe(TARGET);

        assertThat(circuitBreakers.tryAcquire(TARGET)).isTrue();
        circuitBreakers.recordSuccess(TARGET);
        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
    }

    @Test
    void recheckDoesNotAffectAClosedCircuit() {
        deliver(new CallResult.NotReached("refused"), 1);

        circuitBreakers.allowProbe(TARGET);

        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
    }

    @Test
    void errorResponseToAProbeClosesTheCircuit() {
        deliver(new CallResult.NotReached("refused"), SETTINGS.minimumCalls());
        now += SETTINGS.firstWait().toMillis() + 1;

        deliver(new CallResult.Unusable("status 500"), 1);

        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
    }

    @Test
    void usingATargetPreventsItsEviction() {
        deliver(new CallResult.NotReached("refused"), SETTINGS.minimumCalls());
        now += CircuitBreakers.IDLE_EVICTION.toMillis() - 1;
        circuitBreakers.release(TARGET);
        now += 1;

        circuitBreakers.release(new CallTarget(new ParticipantName("other"), null));

        assertThat(circuitBreakers.stateOf(BANK)).isNotEqualTo(CircuitState.CLOSED);
    }

    @Test
    void evictsTheLeastRecentlyUsedTarget() {
        deliver(new CallResult.NotReached("refused"), SETTINGS.minimumCalls());
        for (int i = 1; i < CircuitBreakers.MAX_TARGETS; i++) {
            circuitBreakers.release(new CallTarget(new ParticipantName("p" + i), null));
        }
        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.OPEN);
        for (int i = 1; i < CircuitBreakers.MAX_TARGETS; i++) {
            circuitBreakers.release(new CallTarget(new ParticipantName("p" + i), null));
        }

        circuitBreakers.release(new CallTarget(new ParticipantName("one-more"), null));

        assertThat(circuitBreakers.stateOf(BANK)).isEqualTo(CircuitState.CLOSED);
    }
}
