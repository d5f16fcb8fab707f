package dev.concordat.verification.soak;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides whether a series still grows in the second half of a run. That half is split into three windows, and each
 * window's level is its lower quartile, which ignores peaks and short dips. A series grows if its level rises twice, so
 * a single step, such as a pool that fills, does not count. Pure.
 */
record GrowthRule(Duration run) {

    private static final int WINDOWS = 3;
    private static final int MIN_SAMPLES = 3;

    /** A value, with its time since the start of the run. */
    record Sample(Duration time, long value) {}

    Duration window() {
        return run.dividedBy(2 * WINDOWS);
    }

    /** Returns the sorted values of each window. */
    List<List<Long>> windows(List<Sample> series) {
        return IntStream.range(WINDOWS, 2 * WINDOWS)
                .mapToObj(index -> series.stream()
                        .filter(sample -> sample.time().dividedBy(window()) == index)
                        .map(Sample::value)
                        .sorted()
                        .toList())
                .toList();
    }

    /** Returns a violation if the level rises by more than the tolerance in all, and by a quarter of it each time. */
    Optional<String> check(List<Sample> series, long tolerance) {
        List<List<Long>> windows = windows(series);
        if (windows.stream().anyMatch(values -> values.size() < MIN_SAMPLES)) {
            return Optional.of("has too few samples");
        }
        List<Long> levels =
                windows.stream().map(values -> values.get(values.size() / 4)).toList();
        long first = levels.get(1) - levels.get(0);
        long second = levels.get(2) - levels.get(1);
        return first + second > tolerance && Math.min(first, second) > tolerance / 4
                ? Optional.of("grows: " + levels + ", tolerance " + tolerance)
                : Optional.empty();
    }
}
