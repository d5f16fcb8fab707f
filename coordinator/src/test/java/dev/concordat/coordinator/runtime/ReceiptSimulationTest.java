package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a held branch commits exactly the accepted executions (S31), and that the check detects each broken rule. */
@Tag("slow")
class ReceiptSimulationTest {

    private static final int SEEDS = Integer.getInteger("concordat.receipts", 20_000);

    @Test
    void heldBranchCommitsOnlyAcceptedExecutionsWhateverProxiesRepeat() {
        Set<ReceiptSimulation.Result> reached = EnumSet.noneOf(ReceiptSimulation.Result.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            ReceiptSimulation simulation = new ReceiptSimulation(seed, null);

            assertThatCode(() -> reached.add(simulation.run()))
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }
        assertThat(reached).containsExactly(ReceiptSimulation.Result.values());
    }

    @ParameterizedTest
    @EnumSource
    void detectsABrokenRule(ReceiptSimulation.Mutant mutant) {
        boolean detected = IntStream.range(0, SEEDS)
                .mapToObj(seed -> catchThrowable(new ReceiptSimulation(seed, mutant)::run))
                .anyMatch(failure -> failure instanceof AssertionError
                        && String.valueOf(failure.getMessage()).startsWith(mutant.violates + ":"));

        assertThat(detected).isTrue();
    }
}
