package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link LockRun}. {@code -Dconcordat.seed=N} replays one seed, and {@code -Dconcordat.seeds=N} runs that many. */
@Tag("slow")
class LockRunTest {

    private static final int SEEDS = 1_000;

    @Test
    void noRunBreaksARuleOfLocks() {
        Long only = Long.getLong("concordat.seed");
        LongStream seeds =
                only == null ? LongStream.range(0, Integer.getInteger("concordat.seeds", SEEDS)) : LongStream.of(only);

        seeds.forEach(seed -> assertThatCode(() -> LockRun.run(StateMachineVariant.PRODUCTION, seed))
                .as("-Dtest=LockRunTest -Dconcordat.seed=%d", seed)
                .doesNotThrowAnyException());
    }

    @ParameterizedTest
    @EnumSource
    void runsDetectTheMutantByTheRuleThatItBreaks(LockMutant mutant) {
        assertThat(LongStream.range(0, SEEDS).anyMatch(seed -> isDetected(mutant, seed)))
                .isTrue();
    }

    private static boolean isDetected(LockMutant mutant, long seed) {
        try {
            LockRun.run(mutant, seed);
            return false;
        } catch (PropertyViolation violation) {
            return violation.property().equals(mutant.violates());
        }
    }
}
