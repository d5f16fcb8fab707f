package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a seed produces the same run in every process. Otherwise a violation could not be replayed. */
@Tag("slow")
class SimulationReplayTest {

    private static final int SEEDS = 50;

    /**
     * The recorded fingerprint of the seeds below {@link #SEEDS}. Every change to the protocol or the simulation
     * changes it; update it from this test's failure. It must not differ between machines.
     */
    private static final long RECORDED = 4009275529141864068L;

    @Test
    void sameSeedProducesTheSameRun() {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThat(Simulation.run(seed, new Coverage())).isEqualTo(Simulation.run(seed, new Coverage()));
        }
    }

    @Test
    void seedProducesTheSameRunInEveryProcess() {
        long all = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            all = 31 * all + Simulation.run(seed, new Coverage()).hash();
        }

        assertThat(all).isEqualTo(RECORDED);
    }

    /**
     * Replays seeds that the checks must not report as violations.
     *
     * <p>At 1272703, log time is ahead at healing, and true time has caught up when the drain ends. At 1731466, a
     * caller without an outcome retries after the drain, and both databases have lost the prepared branches. At 438 and
     * 1739 of an earlier version of the simulation, a rolled-back branch without a tombstone prepared again. At 264826
     * and 1173824, a caller returns at the last moment, and two nodes learn of that only afterwards. In the others,
     * clients that lost a response retry at more than twice the steady rate.
     */
    @ParameterizedTest
    @ValueSource(longs = {1272703, 1731466, 438, 1739, 264826, 1173824, 44948, 68172, 70318, 81095})
    void knownFalsePositiveSeedsPass(long seed) {
        assertThat(Simulation.run(seed, new Coverage()).events()).isPositive();
    }
}
