package dev.concordat.verification.benchmark.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.benchmark.failover.AckingParticipant;
import dev.concordat.verification.support.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Measures a node with 64 commits in flight, then overloaded by {@code -Dbenchmark.clients} for {@code -Dbenchmark.load} seconds, then with 64 again. */
class OverloadBenchmark {

    private static final int USUAL = 64;
    private static final int GROUP = 16;
    private static final int SIDE_SECONDS = 15;
    private static final int TIMES = 10;

    private final int callers = Integer.getInteger("benchmark.clients", 1_500);
    private final int overloadSeconds = Integer.getInteger("benchmark.load", 120);

    /** The kind of overload. */
    enum Kind {
        /** Rejected callers honour Retry-After, so little more arrives than is served. */
        PATIENT,
        /** All but 64 callers retry immediately. */
        IMPATIENT,
        /**
         * Ten times the node's measured commit rate, at a fixed rate regardless of the responses, and in groups as
         * services send them.
         */
        TENFOLD
    }

    @ParameterizedTest
    @EnumSource
    void measuresThroughputBeforeDuringAndAfterOverload(Kind kind, @TempDir Path directory)
            throws IOException, InterruptedException {
        try (AckingParticipant bank = new AckingParticipant();
                SmallNode node = start(kind, directory)) {
            register(bank, node);
            List<OverloadRun.Callers> baseline = baseline(kind);
            phase(kind + ".warm", node, baseline, SIDE_SECONDS);
            // A machine's speed varies within minutes, so the overload is compared with the phases before and after it.
            double capacity = phase(kind + ".before", node, baseline, SIDE_SECONDS);
            List<OverloadRun.Callers> overload = overload(kind, capacity);
            phase(kind + ".crowd", node, overload, overloadSeconds);
            phase(kind + ".after", node, baseline, 5);
            phase(kind + ".later", node, baseline, SIDE_SECONDS);
            assertThat(node.output()).doesNotContain("OutOfMemoryError", "Memory is low");
            System.out.println(
                    Profile.of("a commit in the crowd " + kind, Map.of("node", node.handle()), () -> OverloadRun.run(
                                    node.port(), overload, SIDE_SECONDS)
                            .committed()));
        }
    }

    /** With batches, a fast machine commits more than a 256 MB heap can remember. */
    private static SmallNode start(Kind kind, Path directory) throws IOException {
        return SmallNode.start(directory, kind == Kind.TENFOLD ? "-Xmx512m" : "-Xmx256m");
    }

    /**
     * Without a registered participant, undelivered decisions fill the heap and new work is rejected for that reason.
     */
    private static void register(AckingParticipant bank, SmallNode node) throws IOException, InterruptedException {
        node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
    }

    private static List<OverloadRun.Callers> baseline(Kind kind) {
        return List.of(
                kind == Kind.TENFOLD
                        ? OverloadRun.withBackoff(USUAL / GROUP, GROUP)
                        : OverloadRun.withBackoff(USUAL, 1));
    }

    private List<OverloadRun.Callers> overload(Kind kind, double capacity) {
        return switch (kind) {
            case PATIENT -> List.of(OverloadRun.withBackoff(callers, 1));
            case IMPATIENT -> List.of(OverloadRun.withBackoff(USUAL, 1), OverloadRun.withoutBackoff(callers - USUAL));
            case TENFOLD -> List.of(OverloadRun.atFixedRate(callers, TIMES * capacity));
        };
    }

    /** Returns the commits per second. */
    private double phase(String name, SmallNode node, List<OverloadRun.Callers> clients, int seconds)
            throws InterruptedException {
        OverloadRun overload = OverloadRun.run(node.port(), clients, seconds);
        double rate = overload.committed() / overload.seconds();
        System.out.printf(
                "%s: %.0f commits/s; p50 %.0f ms, p99 %.0f ms, of the patient ones %.0f ms; refused %d, failed %d%n",
                name,
                rate,
                overload.latencyMillis(0.5),
                overload.latencyMillis(0.99),
                overload.backoffLatencyMillis(0.99),
                overload.refused(),
                overload.failed());
        return rate;
    }
}
