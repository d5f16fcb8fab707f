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

/** Checks that a commit contains exactly the calls that it counts (R18), and that the check detects each broken rule. */
@Tag("slow")
class TicketSimulationTest {

    private static final int SEEDS = Integer.getInteger("concordat.tickets", 4_000);

    @Test
    void commitKeepsExactlyTheCountedExecutions() {
        Set<TicketSimulation.Goal> reached = EnumSet.noneOf(TicketSimulation.Goal.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            TicketSimulation simulation = new TicketSimulation(seed, null);

            assertThatCode(() -> reached.addAll(simulation.run()))
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }
        assertThat(reached).containsExactly(TicketSimulation.Goal.values());
    }

    @ParameterizedTest
    @EnumSource
    void detectsABrokenRule(TicketSimulation.Mutant mutant) {
        boolean detected = IntStream.range(0, SEEDS)
                .mapToObj(seed -> catchThrowable(new TicketSimulation(seed, mutant)::run))
                .anyMatch(failure -> failure instanceof AssertionError
                        && String.valueOf(failure.getMessage()).startsWith(mutant.violates + ":"));

        assertThat(detected).isTrue();
    }
}
