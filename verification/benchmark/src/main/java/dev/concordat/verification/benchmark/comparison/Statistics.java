package dev.concordat.verification.benchmark.comparison;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Summarizes samples. */
final class Statistics {

    private Statistics() {}

    static double percentile(List<Double> values, int percentile) {
        return values.stream().sorted().toList().get(values.size() * percentile / 100);
    }

    static double median(List<Double> values) {
        return percentile(values, 50);
    }

    /** Returns the ratio within each round, on which a drift of the machine's speed has little effect. */
    static List<Double> ratios(List<Double> rounds, List<Double> reference) {
        return IntStream.range(0, rounds.size())
                .mapToObj(round -> rounds.get(round) / reference.get(round))
                .toList();
    }

    static String withRange(double value, List<Double> values) {
        return String.format(Locale.ROOT, "%.2f (%.2f–%.2f)", value, Collections.min(values), Collections.max(values));
    }
}
