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
 * Figures, not a test of the build: what a node gives 64 commits at once, what it gives a crowd of {@code -Dfigures.callers} for {@code
 * -Dfigures.crowd} seconds, and what the 64 get afterwards.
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

    /** Who comes. */
    enum Kind {
        /** Whoever is refused comes back when he was told to. So little more arrives than is served. */
        PATIENT,
        /** All but 64 come back at once. */
        IMPATIENT,
        /** Ten times the commits that the node has decided before, by the clock and whatever it answers; in groups, as services send them. */
        TENFOLD
    }

    @ParameterizedTest
    @EnumSource
    void beforeDuringAndAfter(Kind kind, @TempDir Path directory) throws IOException, InterruptedException {
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = start(kind, directory)) {
            register(bank, node);
            List<Crowd.Callers> usual = usual(kind);
            phase(kind + ".warm", node, usual, SIDE_SECONDS);
            // Machines get faster and slower within minutes, so that a crowd is compared with both its sides.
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

    /** And after as many commits without a crowd, which tells what is the crowd's doing from what any load does. */
    @ParameterizedTest
    @EnumSource(names = {"IMPATIENT", "TENFOLD"})
    void whereMemoryGoes(Kind kind, @TempDir Path directory) throws Exception {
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

    /** A node for each crowd: its small heap has no room to remember the commits of all. */
    private static NodeProcess start(Kind kind, Path directory) throws IOException {
        // In groups a fast machine commits more than a heap of 256 MB remembers.
        String heap = kind == Kind.TENFOLD ? "export _JAVA_OPTIONS=-Xmx512m;" : "";
        Files.createDirectories(directory);
        return NodeProcess.start(directory.resolve("output"), directory.resolve("data"), heap);
    }

    /** Otherwise what nobody takes fills the memory, and new work is refused for that. */
    private static void register(SmallParticipant bank, NodeProcess node) throws IOException, InterruptedException {
        node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
    }

    /** Returns commits a second at its end. */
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

    /** Returns commits a second. */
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
