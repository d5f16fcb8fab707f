package dev.concordat.coordinator.process;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.concordat.coordinator.rest.SmallParticipant;
import dev.concordat.protocol.TransactionId;
import dev.concordat.testing.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Figures, not a test of the build: what 64 callers get of a node, what they and many more get ({@code -Dfigures.callers}), and
 * what 64 get afterwards. Whoever is refused comes back when he was told to; in a second crowd all but 64 do so at once.
 */
@EnabledIfSystemProperty(named = "figures.callers", matches = "\\d+")
class OverloadFigures {

    private static final int USUAL = 64;
    private static final String BODY = "{\"await\":\"decision\",\"branches\":["
            + "{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\"}]}";

    private final Figures figures = new Figures(Path.of("target", "figures.properties"));

    /** A node for each crowd: its small heap has no room to remember the commits of both. */
    @ParameterizedTest
    @EnumSource
    void beforeDuringAndAfter(Manners manners, @TempDir Path directory) throws IOException, InterruptedException {
        // Otherwise what nobody takes fills the memory, and new work is refused for that.
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = NodeProcess.start(directory.resolve("output"), directory.resolve("data"), "")) {
            node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
            phase(node, USUAL, 15, manners + ".warm", Manners.PATIENT);
            // Machines get faster and slower within minutes, so that a crowd is compared with both its sides.
            phase(node, USUAL, 15, manners + ".before", Manners.PATIENT);
            int seconds = Integer.getInteger("figures.crowd", 20);
            phase(node, Integer.getInteger("figures.callers"), seconds, manners + ".crowd", manners);
            phase(node, USUAL, 5, manners + ".after", Manners.PATIENT);
            phase(node, USUAL, 15, manners + ".later", Manners.PATIENT);
        }
    }

    /** What a caller does who is refused. */
    enum Manners {
        PATIENT,
        IMPATIENT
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

    private void phase(NodeProcess node, int callers, int seconds, String name, Manners manners)
            throws InterruptedException {
        Queue<Long> nanos = new ConcurrentLinkedQueue<>();
        Queue<Long> ofImpatient = new ConcurrentLinkedQueue<>();
        AtomicLong refused = new AtomicLong();
        AtomicLong failed = new AtomicLong();
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            boolean patient = manners == Manners.PATIENT || i < USUAL;
            threads.add(Thread.ofVirtual()
                    .start(() -> call(node.port(), end, patient, patient ? nanos : ofImpatient, refused, failed)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        double resident = resident(node);
        figures.note(name + ".resident", resident);
        int all = sorted.length + ofImpatient.size();
        figures.note(name + ".rate", all / (double) seconds);
        figures.note(name + ".p99", millis(sorted, 0.99));
        long[] admitted = Stream.concat(nanos.stream(), ofImpatient.stream())
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        figures.note(name + ".admitted.p99", millis(admitted, 0.99));
        figures.note(name + ".patient.rate", sorted.length / (double) seconds);
        figures.note(name + ".refused.rate", refused.get() / (double) seconds);
        figures.note(name + ".failed", (double) failed.get());
        System.out.printf(
                "%s, %d callers: %d commits/s; of the patient ones p50 %.0f ms, p99 %.0f ms; refused %d, failed %d; the node holds %.0f MiB%n",
                name,
                callers,
                all / seconds,
                millis(sorted, 0.5),
                millis(sorted, 0.99),
                refused.get(),
                failed.get(),
                resident);
    }

    /** Not a number if nobody got in, which must not end the run: the other figures are wanted just then. */
    private static double millis(long[] sorted, double share) {
        return sorted.length == 0 ? Double.NaN : NANOSECONDS.toMillis(sorted[(int) (sorted.length * share)]);
    }

    private static void call(
            int port, long end, boolean patient, Queue<Long> nanos, AtomicLong refused, AtomicLong failed) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        try (KeptConnection connection = new KeptConnection(port)) {
            while (System.nanoTime() < end) {
                ThreadLocalRandom.current().nextBytes(random);
                String id = TransactionId.of(System.currentTimeMillis(), random).value();
                long begin = System.nanoTime();
                int status = connection.post("/v1/transactions/" + id + "/commit", BODY);
                if (status == 200) {
                    nanos.add(System.nanoTime() - begin);
                } else if (status != 503 || !connection.body().contains("overloaded")) {
                    failed.incrementAndGet();
                } else {
                    refused.incrementAndGet();
                    if (patient) {
                        // Not all come back on the second.
                        Thread.sleep(connection.retryAfter() * 1_000L
                                + ThreadLocalRandom.current().nextInt(1_000));
                    }
                }
            }
        } catch (IOException | InterruptedException e) {
            failed.incrementAndGet();
        }
    }
}
