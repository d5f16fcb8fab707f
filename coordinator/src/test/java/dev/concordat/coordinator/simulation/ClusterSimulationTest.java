package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.concordat.coordinator.simulation.MultiClusterSimulation.ClusterMutant;
import dev.concordat.coordinator.simulation.MultiClusterSimulation.Goal;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link MultiClusterSimulation} over many seeds. {@code -Dclusters.seeds=N} sets their number, and {@code -Dclusters.first=N} the first. */
class ClusterSimulationTest {

    private static final int SEEDS = 300;

    @Test
    void nothingIsHalfDoneWhileClustersAreAddedDrainedAndKilled() {
        long first = Long.getLong("clusters.first", 0);
        int seeds = Integer.getInteger("clusters.seeds", SEEDS);
        Set<Goal> reached = EnumSet.noneOf(Goal.class);
        for (long seed = first; seed < first + seeds; seed++) {
            MultiClusterSimulation context = new MultiClusterSimulation(seed, null);
            assertThatCode(context::run)
                    .as("replay with -Dclusters.seeds=1 -Dclusters.first=" + seed)
                    .doesNotThrowAnyException();
            reached.addAll(context.reached);
        }
        if (seeds >= SEEDS) {
            assertThat(reached).containsExactlyInAnyOrder(Goal.values());
        }
    }

    @ParameterizedTest
    @EnumSource(ClusterMutant.class)
    void mutantLeavesATransactionHalfDone(ClusterMutant clusterMutant) {
        assertThat(LongStream.range(0, 10 * SEEDS).anyMatch(seed -> isHalfDone(seed, clusterMutant)))
                .isTrue();
    }

    private static boolean isHalfDone(long seed, ClusterMutant clusterMutant) {
        try {
            new MultiClusterSimulation(seed, clusterMutant).run();
            return false;
        } catch (AssertionError violation) {
            return String.valueOf(violation.getMessage()).contains(MultiClusterSimulation.HALF_DONE);
        }
    }
}
