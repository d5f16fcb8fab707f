package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.comparison.Deployment.Slice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats the medians of one case as Markdown. A ratio compares the slices of the same round. */
final class Table {

    /** Ends the name of a subject that runs the version in {@code benchmark.baseline}. */
    static final String BASELINE = "-baseline";

    private final LinkedHashMap<String, List<Slice>> subjects = new LinkedHashMap<>();

    void add(String subject, Slice slice) {
        subjects.computeIfAbsent(subject, name -> new ArrayList<>()).add(slice);
    }

    String markdown() {
        return subjects.entrySet().stream()
                .map(subject -> row(subject.getKey(), subject.getValue()))
                .collect(Collectors.joining(
                        "",
                        "| | commits/s | ratio to " + subjects.firstEntry().getKey()
                                + " (range) | to the baseline | p50 ms | p99 ms | CPU ms per commit | failed |\n|---|---|---|---|---|---|---|---|\n",
                        ""));
    }

    private String row(String subject, List<Slice> slices) {
        List<Slice> reference = subjects.sequencedValues().getFirst();
        List<Slice> baseline = subjects.get(subject + BASELINE);
        return String.format(
                Locale.ROOT,
                "| %s | %.0f | %s | %s | %.1f | %.0f | %s | %d |%n",
                subject,
                median(slices, slice -> slice.result().perSecond()),
                ratio(slices, reference, slice -> slice.result().perSecond()),
                baseline == null
                        ? ""
                        : ratio(slices, baseline, slice -> slice.result().perSecond()),
                median(slices, slice -> slice.result().p50()),
                median(slices, slice -> slice.result().p99()),
                slices.getFirst().cpu().keySet().stream()
                        .map(kind -> cpu(slices, kind))
                        .collect(Collectors.joining(", ")),
                slices.stream().mapToInt(slice -> slice.result().failed()).sum());
    }

    private static String cpu(List<Slice> slices, String kind) {
        return String.format(Locale.ROOT, "%s %.3f", kind, median(slices, slice -> slice.cpu()
                .getOrDefault(kind, 0.0)));
    }

    /** Formats the median and the range of the ratios between slices of the same round. */
    static <T> String ratio(List<T> slices, List<T> reference, ToDoubleFunction<T> metric) {
        double[] ratios = IntStream.range(0, slices.size())
                .mapToDouble(
                        round -> metric.applyAsDouble(slices.get(round)) / metric.applyAsDouble(reference.get(round)))
                .sorted()
                .toArray();
        return String.format(
                Locale.ROOT, "%.2f (%.2f to %.2f)", ratios[ratios.length / 2], ratios[0], ratios[ratios.length - 1]);
    }

    static <T> double median(List<T> slices, ToDoubleFunction<T> metric) {
        return slices.stream().mapToDouble(metric).sorted().toArray()[slices.size() / 2];
    }
}
