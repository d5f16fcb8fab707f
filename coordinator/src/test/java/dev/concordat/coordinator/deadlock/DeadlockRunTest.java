package dev.concordat.coordinator.deadlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.concordat.coordinator.transaction.PropertyViolation;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Runs {@link DeadlockRun}. {@code -Dconcordat.seed=N} replays one seed, and {@code -Dconcordat.seeds=N} runs that many. */
class DeadlockRunTest {

    private static final int SEEDS = 50;
    private static final int MUTANT_SEEDS = 5_000;
    private static final Logger DETECTOR = (Logger) LoggerFactory.getLogger(DeadlockDetector.class);

    @BeforeAll
    static void silenceTheWarningOfEachVictim() {
        DETECTOR.setLevel(Level.ERROR);
    }

    @AfterAll
    static void restoreTheLog() {
        DETECTOR.setLevel(null);
    }

    @Test
    void everyCycleIsBrokenAndEveryVictimHadOne() {
        Long only = Long.getLong("concordat.seed");
        long count = Long.getLong("concordat.seeds", SEEDS);
        AtomicLong victims = new AtomicLong();

        (only == null ? LongStream.range(0, count) : LongStream.of(only))
                .forEach(seed -> assertThatCode(() -> victims.addAndGet(DeadlockRun.run(seed, null)))
                        .as("-Dtest=DeadlockRunTest -Dconcordat.seed=%d", seed)
                        .doesNotThrowAnyException());

        System.out.println("deadlocks: " + victims + " victims");
        assertThat(victims).hasValueGreaterThanOrEqualTo(only == null ? count / 2 : 0);
    }

    @ParameterizedTest
    @EnumSource
    void runsDetectTheMutantByTheRuleThatItBreaks(DeadlockMutant mutant) {
        OptionalInt first = IntStream.range(mutant.seed(), mutant.seed() + MUTANT_SEEDS)
                .filter(seed -> isDetected(mutant, seed))
                .findFirst();

        assertThat(first).isPresent();
        assertThatCode(() -> DeadlockRun.run(first.orElseThrow(), null))
                .as("seed %s without the mutant", first)
                .doesNotThrowAnyException();
    }

    private static boolean isDetected(DeadlockMutant mutant, long seed) {
        try {
            DeadlockRun.run(seed, mutant);
            return false;
        } catch (PropertyViolation violation) {
            return violation.property().equals(mutant.violates());
        }
    }
}
