package dev.concordat.verification.benchmark.coordinator;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.failover.AckingParticipant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures how evenly transactions spread over 1, 2 and 4 clusters of one node, and what that costs per commit. */
class ClustersBenchmark {

    private static final int CALLERS = 64;
    private static final int SAMPLE = 100_000;

    private final Settings settings = Settings.ofSystem("64", 5, 2, 30);

    /** @param sliceMillis hash the time in slices of this length instead of the id; 0 for the id, as the starter does */
    private record Variant(int clusters, int callers, int sliceMillis) {

        String key(TransactionId id) {
            return sliceMillis == 0 ? id.value() : String.valueOf(id.createdAtMillis() / sliceMillis);
        }
    }

    @Test
    void oneTwoAndFourClusters(@TempDir Path data) throws IOException, InterruptedException {
        Report report = new Report("clusters");
        List<SmallNode> nodes = new ArrayList<>();
        try (AckingParticipant bank = new AckingParticipant()) {
            for (int i = 0; i < 4; i++) {
                nodes.add(SmallNode.start(data.resolve("c" + i), "-Dconcordat.cluster-id=c" + i));
            }
            measure(new ClusterLoad(nodes, bank.url()), report);
        } finally {
            nodes.forEach(SmallNode::close);
        }
        long moved = Stream.generate(() -> CommitLoad.newId().value())
                .limit(SAMPLE)
                .filter(id -> ClusterLoad.choose(id, 4) != ClusterLoad.choose(id, 5))
                .count();
        report.add("%nA fifth cluster moves %.1f %% of new transactions.".formatted(100.0 * moved / SAMPLE));
    }

    /** Returns the busiest cluster's commits in all rounds, relative to an even share. */
    private static double busiest(Variant variant, List<ClusterLoad.Result> rounds) {
        var totals = IntStream.range(0, variant.clusters())
                .mapToLong(cluster -> rounds.stream()
                        .mapToLong(round -> round.commits().get(cluster))
                        .sum())
                .summaryStatistics();
        return totals.getMax() / totals.getAverage();
    }

    private void measure(ClusterLoad load, Report report) throws InterruptedException {
        Map<Variant, List<ClusterLoad.Result>> results = new LinkedHashMap<>();
        Stream.of(
                        new Variant(1, CALLERS, 0),
                        new Variant(2, 2 * CALLERS, 0),
                        new Variant(4, 4 * CALLERS, 0),
                        new Variant(4, CALLERS, 0),
                        new Variant(4, CALLERS, 20))
                .forEach(variant -> results.put(variant, new ArrayList<>()));
        load.run(4, 4 * CALLERS, TransactionId::value, settings.warmUp());
        for (int round = 0; round < settings.rounds(); round++) {
            for (Map.Entry<Variant, List<ClusterLoad.Result>> entry : results.entrySet()) {
                Variant variant = entry.getKey();
                entry.getValue().add(load.run(variant.clusters(), variant.callers(), variant::key, settings.slice()));
            }
        }
        report.add(
                "| clusters | callers | hashed | commits/s | coordinators' CPU per commit | callers' and participant's | busiest cluster / even share |");
        report.add("|---|---|---|---|---|---|---|");
        results.forEach((variant, rounds) -> {
            rounds.sort(Comparator.comparingDouble(ClusterLoad.Result::micros));
            ClusterLoad.Result median = rounds.get(rounds.size() / 2);
            report.add("| %d | %d | %s | %.0f | %.0f µs | %.0f µs | %.2f |"
                    .formatted(
                            variant.clusters(),
                            variant.callers(),
                            variant.sliceMillis() == 0 ? "id" : variant.sliceMillis() + " ms slices",
                            median.rate(),
                            median.micros(),
                            median.clientMicros(),
                            busiest(variant, rounds)));
        });
    }
}
