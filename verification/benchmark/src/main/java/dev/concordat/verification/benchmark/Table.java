package dev.concordat.verification.benchmark;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Formats the medians of all slices as a Markdown table.
 *
 * @param title the name of the comparison
 * @param callers the number of concurrent callers
 * @param slices the measured slices, by subject
 */
record Table(String title, int callers, Map<String, List<Slice>> slices) {

    static double median(List<Slice> slices, ToDoubleFunction<Slice> metric) {
        double[] sorted = slices.stream().mapToDouble(metric).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    double perSecond(String subject) {
        return median(slices.getOrDefault(subject, List.of()), Slice::perSecond);
    }

    /** Returns the throughput relative to the first subject, as the median of the per-round ratios. */
    double share(String subject) {
        return ratio(subject, Slice::perSecond);
    }

    private double ratio(String subject, ToDoubleFunction<Slice> metric) {
        List<Slice> first = slices.values().iterator().next();
        List<Slice> subjectSlices = slices.getOrDefault(subject, List.of());
        double[] shares = new double[subjectSlices.size()];
        for (int i = 0; i < shares.length; i++) {
            shares[i] = metric.applyAsDouble(subjectSlices.get(i)) / metric.applyAsDouble(first.get(i));
        }
        Arrays.sort(shares);
        return shares[shares.length / 2];
    }

    String markdown() {
        StringBuilder text = new StringBuilder("### " + title + ", " + callers + (callers == 1 ? " caller" : " callers")
                + "\n\n"
                + "| | transfers/s | share | p50 ms | p50 ratio | p99 ms | CPU ms per transfer | by process | JIT share of the JVMs"
                + " | database flushes | failed |\n"
                + "|---|---|---|---|---|---|---|---|---|---|---|\n");
        slices.forEach((subject, subjectSlices) -> text.append(String.format(
                Locale.ROOT,
                "| %s | %.0f | %.2f | %.2f | %.2f | %.1f | %.2f | %s | %.0f %% | %.2f | %d |%n",
                subject,
                perSecond(subject),
                share(subject),
                median(subjectSlices, Slice::median),
                ratio(subject, Slice::median),
                median(subjectSlices, Slice::p99),
                median(subjectSlices, Table::cpu),
                cpuByProcess(subjectSlices),
                100 * median(subjectSlices, Slice::jitShare),
                median(subjectSlices, Slice::flushes),
                subjectSlices.stream().mapToLong(Slice::failed).sum())));
        return text.append('\n').toString();
    }

    private static double cpu(Slice slice) {
        return slice.cpu().values().stream().mapToDouble(Double::doubleValue).sum();
    }

    private static String cpuByProcess(List<Slice> slices) {
        return slices.getFirst().cpu().keySet().stream()
                .map(processName ->
                        String.format(Locale.ROOT, "%s %.2f", processName, median(slices, slice -> slice.cpu()
                                .getOrDefault(processName, 0.0))))
                .collect(Collectors.joining(", "));
    }
}
