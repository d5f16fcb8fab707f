package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.app.Result;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats measurements as Markdown. A ratio is the rate of a case's first variant over that of the row's. */
final class Table {

    private Table() {}

    /** Returns the table of the performance page. */
    static String summary(Map<Case, List<Measurement>> cases) {
        StringBuilder table = new StringBuilder("""
                | case | product | per second | ratio (range) | p99, ms | failed | inconsistent |
                |---|---|--:|--:|--:|--:|--:|
                """);
        cases.forEach((measured, all) -> all.forEach(each -> table.append(summaryRow(measured, all.getFirst(), each))));
        return table.toString();
    }

    private static String summaryRow(Case measured, Measurement first, Measurement row) {
        boolean isFirst = row.variant() == first.variant();
        return String.format(
                Locale.ROOT,
                "| %s | %s | %.1f | %s | %,.0f | %d | %d |%n",
                isFirst ? measured.fullTitle() : "",
                row.variant().title,
                row.rate(),
                isFirst
                        ? ""
                        : Statistics.withRange(
                                first.rate() / row.rate(), Statistics.ratios(first.rates(), row.rates())),
                row.latency(99),
                row.sum(Result::failed),
                row.inconsistent());
    }

    /** Returns what the summary leaves out of one case. */
    static String details(List<Measurement> all) {
        return """
                | product | rate in each round | committed | rolled back | p50, ms | CPU time per commit, ms | conditions violated so far |
                |---|---|--:|--:|--:|---|---|
                """ + all.stream().map(Table::detailRow).collect(Collectors.joining());
    }

    private static String detailRow(Measurement row) {
        return String.format(
                Locale.ROOT,
                "| %s | %s | %d | %d | %.1f | %s | %s |%n",
                row.variant().title,
                rates(row.rates()),
                row.sum(result -> result.measured().committed()),
                row.sum(result -> result.measured().rolledBack()),
                row.latency(50),
                row.cpu().entrySet().stream()
                        .map(kind -> String.format(Locale.ROOT, "%s %.2f", kind.getKey(), kind.getValue()))
                        .collect(Collectors.joining(", ")),
                String.join(", ", row.violated()));
    }

    static String rates(List<Double> rates) {
        return rates.stream()
                .map(rate -> String.format(Locale.ROOT, "%.1f", rate))
                .collect(Collectors.joining(", "));
    }
}
