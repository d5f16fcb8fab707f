package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.app.Result;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Compares the cost of a call at the usual size with that at ten times the size, in alternating slices. */
record Scaling(Settings settings, Case.Kind kind, Load.Transfer load) {

    private static final int FACTOR = 10;

    private record Sample(Result result, int calls) {

        double perCall() {
            return Statistics.median(result.measured().latencies()) / calls;
        }
    }

    String measure(List<Deployment> deployments) throws SQLException {
        StringBuilder table = new StringBuilder("""
                | | ms for one of the last calls: usual | tenfold | ratio (range) \
                | ms per call, commit included: usual | tenfold | ratio (range) | failed |
                |---|---|---|---|---|---|---|---|
                """);
        for (Deployment deployment : deployments) {
            table.append(row(deployment));
        }
        return table.toString();
    }

    private String row(Deployment deployment) throws SQLException {
        List<Sample> usual = new ArrayList<>();
        List<Sample> tenfold = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            usual.add(run(deployment, load.count()));
            tenfold.add(runTenfold(deployment));
        }
        return "| %s | %s | %s | %d |%n"
                .formatted(
                        deployment.variant().title,
                        cells(
                                usual,
                                tenfold,
                                sample -> Statistics.median(sample.result().lastCalls())),
                        cells(usual, tenfold, Sample::perCall),
                        IntStream.range(0, usual.size())
                                .map(round -> usual.get(round).result().failed()
                                        + tenfold.get(round).result().failed())
                                .sum());
    }

    private Sample runTenfold(Deployment deployment) throws SQLException {
        return kind == Case.Kind.MORE_SESSIONS
                ? deployment.databases().withMoreSessions(FACTOR, () -> run(deployment, load.count()))
                : run(deployment, FACTOR * load.count());
    }

    private Sample run(Deployment deployment, int transfers) {
        Load sized = new Load.Transfer(load.callers(), load.flow(), transfers, load.pause());
        return new Sample(
                deployment.run(sized, settings.slice(), System.nanoTime()).result(), 2 * transfers);
    }

    private static String cells(List<Sample> usual, List<Sample> tenfold, Function<Sample, Double> metric) {
        List<Double> before = usual.stream().map(metric).toList();
        List<Double> after = tenfold.stream().map(metric).toList();
        return String.format(
                Locale.ROOT,
                "%.2f | %.2f | %s",
                Statistics.median(before),
                Statistics.median(after),
                Statistics.withRange(
                        Statistics.median(after) / Statistics.median(before), Statistics.ratios(after, before)));
    }
}
