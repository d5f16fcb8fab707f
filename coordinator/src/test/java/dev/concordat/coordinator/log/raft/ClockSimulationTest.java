package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.transaction.Command;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ClockSimulationTest {

    private static final int SEEDS = 40;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void minorityOfWrongClocksHasNoEffect(int nodes) {
        runAll(nodes, rewind -> rewind, ClockSimulation::runWithWrongMinority);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void rewindRestoresCommitsAndReopensNoForgottenId(int nodes) {
        runAll(nodes, rewind -> rewind, ClockSimulation::runWithRewind);
    }

    @Test
    void detectsARewindWithoutAMargin() {
        requireReopenedId(
                rewind -> new Command.RewindTime(rewind.now(), rewind.wrongFor(), Duration.ZERO, "ann", null));
    }

    @Test
    void detectsARewindThatIgnoresTheIdsOfTheWrongClock() {
        requireReopenedId(rewind -> new Command.RewindTime(rewind.now(), Duration.ZERO, rewind.margin(), "ann", null));
    }

    private static void requireReopenedId(UnaryOperator<Command.RewindTime> operator) {
        assertThatThrownBy(() -> runAll(1, operator, ClockSimulation::runWithRewind))
                .rootCause()
                .hasMessageContaining("decided again");
    }

    private static void runAll(int nodes, UnaryOperator<Command.RewindTime> operator, Consumer<ClockSimulation> run) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                run.accept(new ClockSimulation(seed, nodes, operator));
            } catch (AssertionError violation) {
                throw new AssertionError(
                        "Seed " + seed + " fails. Replay it with -Dtest=ClockSimulationTest", violation);
            }
        }
    }
}
