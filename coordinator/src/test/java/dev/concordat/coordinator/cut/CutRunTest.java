package dev.concordat.coordinator.cut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.concordat.coordinator.transaction.PropertyViolation;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link CutRun}. {@code -Dconcordat.seed=N} replays one seed, and {@code -Dconcordat.seeds=N} runs that many. */
@Tag("slow")
class CutRunTest {

    @Test
    void everyReadShowsOnePrefixOfTheDecisions() {
        Long only = Long.getLong("concordat.seed");
        long count = Long.getLong("concordat.seeds", 200);
        AtomicLong reads = new AtomicLong();

        (only == null ? LongStream.range(0, count) : LongStream.of(only))
                .forEach(seed -> assertThatCode(() -> reads.addAndGet(new CutRun(seed, null).run()))
                        .as("-Dtest=CutRunTest -Dconcordat.seed=%d", seed)
                        .doesNotThrowAnyException());

        System.out.println("cuts: " + reads + " reads");
        assertThat(reads).hasValueGreaterThanOrEqualTo(only == null ? count : 0);
    }

    @ParameterizedTest
    @EnumSource
    void runsDetectTheMutant(CutMutant mutant) {
        OptionalInt first =
                IntStream.range(0, 3_000).filter(seed -> violates(seed, mutant)).findFirst();

        System.out.println("cuts: " + mutant + " at seed " + first);
        assertThat(first).isPresent();
        assertThat(violates(first.orElseThrow(), null)).as("without the mutant").isFalse();
    }

    private static boolean violates(long seed, @Nullable CutMutant mutant) {
        try {
            new CutRun(seed, mutant).run();
            return false;
        } catch (PropertyViolation violation) {
            return true;
        }
    }
}
