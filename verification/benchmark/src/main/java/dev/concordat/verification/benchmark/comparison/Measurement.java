package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.app.Result;
import dev.concordat.verification.benchmark.comparison.Deployment.Slice;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The rounds of one variant in one case.
 *
 * @param inconsistent the number of the rounds' transactions that were applied only in part
 * @param violated the conditions that did not hold after the rounds, also because of earlier cases
 */
record Measurement(Variant variant, List<Slice> rounds, long inconsistent, List<String> violated) {

    /** Returns the rate over all rounds. Their median would hide a stall. */
    double rate() {
        return sum(result -> result.measured().committed())
                / rounds.stream().mapToDouble(round -> round.result().seconds()).sum();
    }

    List<Double> rates() {
        return rounds.stream().map(round -> round.result().perSecond()).toList();
    }

    /** Returns a percentile of the latencies of all rounds. */
    double latency(int percentile) {
        return Statistics.percentile(
                rounds.stream()
                        .flatMap(round -> round.result().measured().latencies().stream())
                        .toList(),
                percentile);
    }

    int sum(ToIntFunction<Result> count) {
        return rounds.stream().map(Slice::result).mapToInt(count).sum();
    }

    /** Returns the median CPU time per commit, by kind of process. */
    Map<String, Double> cpu() {
        return rounds.stream()
                .flatMap(round -> round.cpu().entrySet().stream())
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey,
                        TreeMap::new,
                        Collectors.mapping(
                                Map.Entry::getValue,
                                Collectors.collectingAndThen(Collectors.toList(), Statistics::median))));
    }
}
