package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs the simulation over many seeds. {@code -Dsimulation.seeds=N} runs that many, {@code -Dsimulation.first=N} sets
 * the first seed, and {@code -Dsimulation.seed=N} replays one. It uses one thread, because it runs alongside the tests
 * that wait; {@code -Dsimulation.threads=N} changes that.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("randomized")
@Tag("slow")
class SimulationTest {

    /** The number of seeds in CI. With fewer, even common coverage goals may be missed. */
    private static final int DEFAULT_SEEDS = 2_000;

    /** From this seed on, {@link #DEFAULT_SEEDS} seeds reach every goal; elsewhere the rarest may take ten times as many. */
    private static final int FIRST = 1_000;

    /** This many seeds reach every goal, however rare. */
    private static final int ENOUGH = 20_000;

    private static final int STEP = 1_000;

    private static final int POLLING_SHARE = 4;

    @Test
    void noFaultViolatesAProperty() throws InterruptedException {
        Long seed = Long.getLong("simulation.seed");
        if (seed != null) {
            System.out.println("seed " + seed + ": " + Simulation.run(seed, new Coverage()));
            return;
        }
        int seeds = Integer.getInteger("simulation.seeds", DEFAULT_SEEDS * Integer.getInteger("test.factor", 1));
        long first = Long.getLong("simulation.first", FIRST);
        long begin = System.nanoTime();
        Coverage coverage = runSeeds(first, seeds);
        // Negative seeds deliver by polling instead of callbacks.
        coverage.add(runSeeds(-first - seeds / POLLING_SHARE, seeds / POLLING_SHARE));
        // A missing goal is either rare or unreachable. Run more seeds to find out, up to the number that has always
        // sufficed.
        for (; seeds >= DEFAULT_SEEDS && seeds < ENOUGH && !coverage.missing().isEmpty(); seeds += STEP) {
            System.out.println("after " + seeds + " seeds not come upon yet: " + coverage.missing());
            coverage.add(runSeeds(first + seeds, STEP));
        }
        System.out.println("seeds " + first + " to " + (first + seeds - 1) + " in "
                + (System.nanoTime() - begin) / 1_000_000 + " ms\n" + coverage);
        if (seeds >= DEFAULT_SEEDS) {
            assertThat(coverage.missing()).as("what a campaign must come upon").isEmpty();
            assertThat(coverage.drainOfMost())
                    .as("L2: milliseconds in doubt after healing")
                    .isLessThanOrEqualTo(5_000);
        }
    }

    private static Coverage runSeeds(long first, int seeds) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        AtomicInteger ended = new AtomicInteger();
        AtomicReference<@Nullable Throwable> violation = new AtomicReference<>();
        Coverage all = new Coverage();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < Integer.getInteger("simulation.threads", 1); i++) {
            threads.add(Thread.ofPlatform().start(() -> {
                Coverage local = new Coverage();
                for (int n = next.getAndIncrement(); n < seeds && violation.get() == null; n = next.getAndIncrement()) {
                    try {
                        Simulation.run(first + n, local);
                        ended.incrementAndGet();
                    } catch (Throwable found) {
                        violation.compareAndSet(null, found);
                    }
                }
                synchronized (all) {
                    all.add(local);
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(violation.get()).isNull();
        assertThat(ended.get()).as("seeds that ran to their end").isEqualTo(seeds);
        return all;
    }
}
