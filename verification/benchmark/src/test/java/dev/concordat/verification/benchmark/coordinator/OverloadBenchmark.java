package dev.concordat.verification.benchmark.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.benchmark.failover.AnsweringParticipant;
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
    private final int crowdSeconds = Integer.getInteger("benchmark.load", 120);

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
        try (AnsweringParticipant bank = new AnsweringParticipant();
                SmallNode node = start(kind, directory)) {
            register(bank, node);
            List<Crowd.Callers> usual = usual(kind);
            phase(kind + ".warm", node, usual, SIDE_SECONDS);
            // A machine's speed varies within minutes, so the overload is compared with the phases before and after it.
            double capacity = phase(kind + ".before", node, usual, SIDE_SECONDS);
            List<Crowd.Callers> crowd = crowd(kind, capacity);
            phase(kind + ".crowd", node, crowd, crowdSeconds);
            phase(kind + ".after", node, usual, 5);
            phase(kind + ".later", node, usual, SIDE_SECONDS);
            assertThat(node.output()).doesNotContain("OutOfMemoryError", "Memory is low");
            System.out.println(
                    Profile.of("a commit in the crowd " + kind, Map.of("node", node.handle()), () -> Crowd.run(
                                    node.port(), crowd, SIDE_SECONDS)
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
    private static void register(AnsweringParticipant bank, SmallNode node) throws IOException, InterruptedException {
        node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
    }

    private static List<Crowd.Callers> usual(Kind kind) {
        return List.of(kind == Kind.TENFOLD ? Crowd.patient(USUAL / GROUP, GROUP) : Crowd.patient(USUAL, 1));
    }

    private List<Crowd.Callers> crowd(Kind kind, double capacity) {
        return switch (kind) {
            case PATIENT -> List.of(Crowd.patient(callers, 1));
            case IMPATIENT -> List.of(Crowd.patient(USUAL, 1), Crowd.impatient(callers - USUAL));
            case TENFOLD -> List.of(Crowd.byTheClock(callers, TIMES * capacity));
        };
    }

    /** Returns the commits per second. */
    private double phase(String name, SmallNode node, List<Crowd.Callers> who, int seconds)
            throws InterruptedException {
        Crowd crowd = Crowd.run(node.port(), who, seconds);
        double rate = crowd.committed() / crowd.seconds();
        System.out.printf(
                "%s: %.0f commits/s; p50 %.0f ms, p99 %.0f ms, of the patient ones %.0f ms; refused %d, failed %d%n",
                name,
                rate,
                crowd.millisOfAll(0.5),
                crowd.millisOfAll(0.99),
                crowd.millisOfPatient(0.99),
                crowd.refused(),
                crowd.failed());
        return rate;
    }
}
