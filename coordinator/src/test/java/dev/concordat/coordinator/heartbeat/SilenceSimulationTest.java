package dev.concordat.coordinator.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.concordat.coordinator.heartbeat.SilenceSimulation.Goal;
import dev.concordat.coordinator.heartbeat.SilenceSimulation.Mutant;
import dev.concordat.coordinator.transaction.PropertyViolation;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link SilenceSimulation}. {@code -Dconcordat.seed=N} replays one seed, and {@code -Dconcordat.seeds=N} runs that many. */
class SilenceSimulationTest {

    private static final int SEEDS = 300;

    @Test
    void abortsEveryDeadInitiatorsTransactionAndNoOther() {
        Long only = Long.getLong("concordat.seed");
        Set<Goal> reached = EnumSet.noneOf(Goal.class);

        (only == null ? LongStream.range(0, Long.getLong("concordat.seeds", SEEDS)) : LongStream.of(only))
                .forEach(seed -> assertThatCode(() -> reached.addAll(new SilenceSimulation(seed, null).run()))
                        .as("-Dtest=SilenceSimulationTest -Dconcordat.seed=%d", seed)
                        .doesNotThrowAnyException());

        if (only == null) {
            assertThat(reached).containsExactly(Goal.values());
        }
    }

    @ParameterizedTest
    @EnumSource
    void detectsTheMutantByThePropertyThatItViolates(Mutant mutant) {
        assertThat(LongStream.range(0, SEEDS).anyMatch(seed -> isDetected(mutant, seed)))
                .isTrue();
    }

    private static boolean isDetected(Mutant mutant, long seed) {
        try {
            new SilenceSimulation(seed, mutant).run();
            return false;
        } catch (PropertyViolation violation) {
            return violation.property().equals(mutant.violates);
        }
    }
}
