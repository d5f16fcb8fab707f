package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.protocol.Limits;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the limits of {@link DispatchSettings} and {@link CircuitSettings} from both sides. */
class DispatchSettingsTest {

    private static final Duration MILLI = Duration.ofMillis(1);

    private static DispatchSettings dispatch(int batch, int calls, Duration first, Duration max, Duration gone) {
        return new DispatchSettings(batch, calls, first, max, CircuitSettings.DEFAULT, gone);
    }

    private static void refused(Runnable making, String message) {
        assertThatIllegalArgumentException().isThrownBy(making::run).withMessageContaining(message);
    }

    private static void accepted(Runnable making) {
        assertThatCode(making::run).doesNotThrowAnyException();
    }

    @Test
    void aBatchHasAtLeastOneBranchAndNotMoreThanTheContractAllows() {
        int max = Limits.MAX_CALLBACK_BRANCHES;
        accepted(() -> dispatch(1, 1, MILLI, MILLI, MILLI));
        accepted(() -> dispatch(max, 1, MILLI, MILLI, MILLI));
        refused(() -> dispatch(0, 1, MILLI, MILLI, MILLI), "max-batch");
        refused(() -> dispatch(max + 1, 1, MILLI, MILLI, MILLI), "max-batch");
    }

    @Test
    void atLeastOneConcurrentCallIsRequired() {
        refused(() -> dispatch(1, 0, MILLI, MILLI, MILLI), "max-concurrent-calls");
    }

    @Test
    void firstBackOffMustBePositiveAndAtMostTheMaximum() {
        refused(() -> dispatch(1, 1, Duration.ZERO, MILLI, MILLI), "first-back-off");
        refused(() -> dispatch(1, 1, MILLI.plusNanos(1), MILLI, MILLI), "max-back-off");
    }

    @Test
    void unreachableAfterMustBePositive() {
        refused(() -> dispatch(1, 1, MILLI, MILLI, Duration.ZERO), "unreachable-after");
    }

    private static CircuitSettings circuit(int window, int calls, int percent, Duration first, Duration max) {
        return new CircuitSettings(window, calls, percent, first, max);
    }

    @Test
    void minimumCallsMustBeBetweenOneAndTheWindowSize() {
        accepted(() -> circuit(1, 1, 1, MILLI, MILLI));
        refused(() -> circuit(1, 0, 1, MILLI, MILLI), "minimum-calls");
        refused(() -> circuit(1, 2, 1, MILLI, MILLI), "window");
    }

    @Test
    void failureThresholdMustBeAPercentage() {
        accepted(() -> circuit(1, 1, 100, MILLI, MILLI));
        refused(() -> circuit(1, 1, 0, MILLI, MILLI), "failure-percent");
        refused(() -> circuit(1, 1, 101, MILLI, MILLI), "failure-percent");
    }

    @Test
    void firstCircuitWaitMustBeBetweenAMillisecondAndTheMaximum() {
        refused(() -> circuit(1, 1, 1, Duration.ofNanos(999_999), MILLI), "first-wait");
        refused(() -> circuit(1, 1, 1, MILLI.plusNanos(1), MILLI), "max-wait");
    }

    @Test
    void circuitStatesAndVerbsHaveFixedWireNames() {
        assertThat(CircuitState.values())
                .extracting(CircuitState::wireName)
                .containsExactly("closed", "open", "half-open");
        assertThat(Verb.values()).extracting(Verb::path).containsExactly("prepare", "commit", "abort");
    }
}
