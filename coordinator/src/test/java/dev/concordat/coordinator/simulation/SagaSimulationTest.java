package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.coordinator.transaction.SagaMutant;
import dev.concordat.coordinator.transaction.StateMachineVariant;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the order of compensation (S29) and the turns (S30, S32) under faults, and that the checks detect each broken rule. */
class SagaSimulationTest {

    private static final int SEEDS = Integer.getInteger("concordat.sagas", 1_000) / SagaSimulation.SAGAS;

    @Test
    void compensatesEveryStepInOrderWhileProcessesAreKilled() {
        Set<SagaSimulation.Goal> reached = EnumSet.noneOf(SagaSimulation.Goal.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            SagaSimulation simulation = new SagaSimulation(seed, StateMachineVariant.PRODUCTION);
            assertThatCode(simulation::run).as("seed %d", seed).doesNotThrowAnyException();
            reached.addAll(simulation.reached);
        }

        assertThat(reached).containsExactly(SagaSimulation.Goal.values());
    }

    @ParameterizedTest
    @EnumSource
    void detectsABrokenRule(SagaMutant mutant) {
        boolean detected = IntStream.range(0, SEEDS)
                .mapToObj(seed -> catchThrowable(new SagaSimulation(seed, mutant)::run))
                .anyMatch(failure -> failure instanceof AssertionError
                        && String.valueOf(failure.getMessage()).contains(mutant.violates() + ":"));

        assertThat(detected).isTrue();
    }
}
