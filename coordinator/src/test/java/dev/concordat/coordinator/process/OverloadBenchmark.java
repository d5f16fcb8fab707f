package dev.concordat.coordinator.process;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.rest.SmallParticipant;
import dev.concordat.verification.support.Figures;
import dev.concordat.verification.support.MemoryProfile;
import dev.concordat.verification.support.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Benchmarks overload; not part of the regular build. It measures a node with 64 concurrent commits, then with {@code
 * -Dfigures.callers} callers for {@code -Dfigures.crowd} seconds, and then with the 64 again.
 */
@EnabledIfSystemProperty(named = "figures.callers", matches = "\\d+")
class OverloadBenchmark {

    private static final int USUAL = 64;
    private static final int GROUP = 16;
    private static final int SIDE_SECONDS = 15;
    private static final int LOOK_SECONDS = 5;
    private static final int TIMES = 10;

    private final Figures figures = new Figures(Path.of("target", "figures.properties"));
    private final int callers = Integer.getInteger("figures.callers");
    private final int crowdSeconds = Integer.getInteger("figures.crowd", 20);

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
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = start(kind, directory)) {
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
            System.out.println(Profile.of(
                    "a commit in the crowd " + kind,
                    Map.of("node", node.process().toHandle()),
                    () -> Crowd.run(node.port(), crowd, SIDE_SECONDS).committed()));
        }
    }

    /**
     * Also profiles the same number of commits without overload, to separate the effect of overload from that of any
     * load.
     */
    @ParameterizedTest
    @EnumSource(names = {"IMPATIENT", "TENFOLD"})
    void profilesMemoryUnderOverload(Kind kind, @TempDir Path directory) throws Exception {
        long commits;
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = start(kind, directory.resolve("crowded"));
                ExecutorService beside = Executors.newSingleThreadExecutor()) {
            MemoryProfile memory = new MemoryProfile(node.process().toHandle());
            List<Crowd.Callers> crowd = crowd(kind, warmUp(kind, bank, node));
            memory.look("before");
            Future<Crowd> crowded = beside.submit(() -> Crowd.run(node.port(), crowd, crowdSeconds + LOOK_SECONDS));
            SECONDS.sleep(crowdSeconds);
            memory.look("in the crowd");
            commits = crowded.get().committed();
            memory.look("after it");
            System.out.println(memory.markdown("the crowd %s, %d commits".formatted(kind, commits)));
        }
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = start(kind, directory.resolve("calm"))) {
            MemoryProfile memory = new MemoryProfile(node.process().toHandle());
            warmUp(kind, bank, node);
            memory.look("before");
            long calm = 0;
            while (calm < commits) {
                long more = Crowd.run(node.port(), usual(kind), LOOK_SECONDS).committed();
                assertThat(more).as("commits of a node that is not crowded").isPositive();
                calm += more;
            }
            memory.look("after them");
            System.out.println(memory.markdown("without the crowd %s, %d commits".formatted(kind, calm)));
        }
    }

    /** Starts a new node for each kind of overload, because its small heap cannot retain the commits of all. */
    private static NodeProcess start(Kind kind, Path directory) throws IOException {
        // With grouped commits, a fast machine commits more than a 256 MB heap can retain.
        String heap = kind == Kind.TENFOLD ? "export _JAVA_OPTIONS=-Xmx512m;" : "";
        Files.createDirectories(directory);
        return NodeProcess.start(directory.resolve("output"), directory.resolve("data"), heap);
    }

    /**
     * Without a registered participant, undelivered decisions fill the heap and new work is rejected for that reason.
     */
    private static void register(SmallParticipant bank, NodeProcess node) throws IOException, InterruptedException {
        node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
    }

    /** Returns the commits per second at the end of the warm-up. */
    private static double warmUp(Kind kind, SmallParticipant bank, NodeProcess node)
            throws IOException, InterruptedException {
        register(bank, node);
        Crowd.run(node.port(), usual(kind), SIDE_SECONDS);
        Crowd warm = Crowd.run(node.port(), usual(kind), SIDE_SECONDS);
        return warm.committed() / warm.seconds();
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
    private double phase(String name, NodeProcess node, List<Crowd.Callers> who, int seconds)
            throws InterruptedException {
        Crowd crowd = Crowd.run(node.port(), who, seconds);
        double rate = crowd.committed() / crowd.seconds();
        double resident = MemoryProfile.resident(node.process().toHandle());
        figures.note(name + ".rate", rate);
        figures.note(name + ".offered.rate", (crowd.committed() + crowd.refused()) / crowd.seconds());
        figures.note(name + ".p99", crowd.millisOfAll(0.99));
        figures.note(name + ".patient.p99", crowd.millisOfPatient(0.99));
        figures.note(name + ".failed", (double) crowd.failed());
        figures.note(name + ".resident", resident);
        System.out.printf(
                "%s: %.0f commits/s; p50 %.0f ms, p99 %.0f ms, of the patient ones %.0f ms; refused %d, failed %d; the node holds %.0f MiB%n",
                name,
                rate,
                crowd.millisOfAll(0.5),
                crowd.millisOfAll(0.99),
                crowd.millisOfPatient(0.99),
                crowd.refused(),
                crowd.failed(),
                resident);
        return rate;
    }
}
