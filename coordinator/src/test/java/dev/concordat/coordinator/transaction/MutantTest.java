package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that random runs detect every mutant. A run that missed a broken rule would prove nothing. */
class MutantTest {

    private static final int MAX_SEEDS = 2_000;

    @ParameterizedTest
    @EnumSource(Mutant.class)
    void randomRunsDetectTheMutant(Mutant mutant) {
        String detected = firstViolation(mutant);
        System.out.println(mutant + ": "
                + (detected == null ? "survives" : detected.lines().findFirst().orElse("")));

        assertThat(detected).as(mutant + " survives " + MAX_SEEDS + " seeds").isNotNull();
    }

    private static @Nullable String firstViolation(StateMachineVariant core) {
        for (int seed = 0; seed < MAX_SEEDS; seed++) {
            try {
                RandomRun.run(core, seed, goal -> {});
            } catch (AssertionError failure) {
                if (failure.getCause() instanceof PropertyViolation) {
                    return failure.getMessage();
                }
                throw failure;
            }
        }
        return null;
    }
}
