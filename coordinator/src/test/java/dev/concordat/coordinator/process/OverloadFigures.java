package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.rest.SmallParticipant;
import dev.concordat.testing.Figures;
import dev.concordat.testing.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Figures, not a test of the build: what a node gives 64 commits at once, what it gives a crowd of {@code -Dfigures.callers} for {@code
 * -Dfigures.crowd} seconds, and what the 64 get afterwards.
 */
@EnabledIfSystemProperty(named = "figures.callers", matches = "\\d+")
class OverloadFigures {

    private static final int USUAL = 64;
    private static final int GROUP = 16;
    private static final int SIDE_SECONDS = 15;
    private static final int TIMES = 10;

    private final Figures figures = new Figures(Path.of("target", "figures.properties"));
    private final int callers = Integer.getInteger("figures.callers");

    /** Who comes. */
    enum Kind {
        /** Whoever is refused comes back when he was told to. So little more arrives than is served. */
        PATIENT,
        /** All but 64 come back at once. */
        IMPATIENT,
        /** Ten times the commits that the node has decided before, by the clock and whatever it answers; in groups, as services send them. */
        TENFOLD
    }

    /** A node for each crowd: its small heap has no room to remember the commits of all. */
    @ParameterizedTest
    @EnumSource
    void beforeDuringAndAfter(Kind kind, @TempDir Path directory) throws IOException, InterruptedException {
        // In groups a fast machine commits more than a heap of 256 MB remembers.
        String heap = kind == Kind.TENFOLD ? "export _JAVA_OPTIONS=-Xmx512m;" : "";
        // Otherwise what nobody takes fills the memory, and new work is refused for that.
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = NodeProcess.start(directory.resolve("output"), directory.resolve("data"), heap)) {
            node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
            List<Crowd.Callers> usual =
                    List.of(kind == Kind.TENFOLD ? Crowd.patient(USUAL / GROUP, GROUP) : Crowd.patient(USUAL, 1));
            phase(kind + ".warm", node, usual, SIDE_SECONDS);
            // Machines get faster and slower within minutes, so that a crowd is compared with both its sides.
            double capacity = phase(kind + ".before", node, usual, SIDE_SECONDS);
            List<Crowd.Callers> crowd = crowd(kind, capacity);
            phase(kind + ".crowd", node, crowd, Integer.getInteger("figures.crowd", 20));
            phase(kind + ".after", node, usual, 5);
            phase(kind + ".later", node, usual, SIDE_SECONDS);
            assertThat(node.output()).doesNotContain("OutOfMemoryError", "memory is short");
            System.out.println(Profile.of(
                    "a commit in the crowd " + kind,
                    Map.of("node", node.process().toHandle()),
                    () -> Crowd.run(node.port(), crowd, SIDE_SECONDS).committed()));
        }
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
        double resident = resident(node);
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

    /** What the node's process holds, in MiB. */
    private static double resident(NodeProcess node) {
        try (Stream<String> status =
                Files.lines(Path.of("/proc", Long.toString(node.process().pid()), "status"))) {
            return status.filter(line -> line.startsWith("VmRSS:"))
                            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                            .sum()
                    / 1024.0;
        } catch (IOException notLinux) {
            return Double.NaN;
        }
    }
}
