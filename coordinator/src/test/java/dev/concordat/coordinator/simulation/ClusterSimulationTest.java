package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.concordat.coordinator.simulation.ClusterWorld.Goal;
import dev.concordat.coordinator.simulation.ClusterWorld.Mutant;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link ClusterWorld} over many seeds. {@code -Dclusters.seeds=N} sets their number, and {@code -Dclusters.first=N} the first. */
class ClusterSimulationTest {

    private static final int SEEDS = 300;

    @Test
    void nothingIsHalfDoneWhileClustersAreAddedDrainedAndKilled() {
        long first = Long.getLong("clusters.first", 0);
        int seeds = Integer.getInteger("clusters.seeds", SEEDS);
        Set<Goal> reached = EnumSet.noneOf(Goal.class);
        for (long seed = first; seed < first + seeds; seed++) {
            ClusterWorld world = new ClusterWorld(seed, null);
            assertThatCode(world::run)
                    .as("replay with -Dclusters.seeds=1 -Dclusters.first=" + seed)
                    .doesNotThrowAnyException();
            reached.addAll(world.reached);
        }
        if (seeds >= SEEDS) {
            assertThat(reached).containsExactlyInAnyOrder(Goal.values());
        }
    }

    @ParameterizedTest
    @EnumSource(Mutant.class)
    void mutantLeavesATransactionHalfDone(Mutant mutant) {
        assertThat(LongStream.range(0, 10 * SEEDS).anyMatch(seed -> isHalfDone(seed, mutant)))
                .isTrue();
    }

    private static boolean isHalfDone(long seed, Mutant mutant) {
        try {
            new ClusterWorld(seed, mutant).run();
            return false;
        } catch (AssertionError violation) {
            return String.valueOf(violation.getMessage()).contains(ClusterWorld.HALF_DONE);
        }
    }
}
