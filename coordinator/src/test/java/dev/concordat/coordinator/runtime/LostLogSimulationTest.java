package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.coordinator.runtime.LostLogSimulation.Goal;
import dev.concordat.coordinator.runtime.LostLogSimulation.Mutant;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a transaction keeps one outcome when the log is lost (I14), and that the check detects each broken rule. */
@Tag("slow")
class LostLogSimulationTest {

    private static final int SEEDS = 2_000 * Integer.getInteger("test.factor", 1);

    private final Set<Goal> reached = EnumSet.noneOf(Goal.class);

    @Test
    void transactionKeepsOneOutcomeWheneverTheLogIsLost() {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThatCode(new LostLogSimulation(seed, null, reached)::run)
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }

        assertThat(reached).containsExactly(Goal.values());
    }

    @ParameterizedTest
    @EnumSource
    void detectsThatABrokenRuleCommitsHalfATransaction(Mutant mutant) {
        boolean detected = IntStream.range(0, SEEDS)
                .mapToObj(seed -> catchThrowable(new LostLogSimulation(seed, mutant, reached)::run))
                .anyMatch(failure -> failure instanceof AssertionError
                        && String.valueOf(failure.getMessage()).contains("S1:"));

        assertThat(detected).isTrue();
    }
}
