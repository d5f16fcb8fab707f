package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.concordat.verification.probe.KillPlan.Victim;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs generated applications while their processes and the coordinator leader are killed. Every row must match its
 * decision, and nothing may stay prepared or held open for more than 30 s.
 */
@Tag("campaign")
class ProbeKillsIT {

    private static final Logger LOG = LoggerFactory.getLogger(ProbeKillsIT.class);
    private static final Duration REST = Duration.ofSeconds(30);
    /** The number of plans that are verified together. */
    private static final int TOGETHER = 20;

    private static final int ENOUGH_FOR_EVERY_OPERATION = 200;
    /** The number of seconds after which no new plan starts. */
    private static final long LIMIT = Long.getLong("probe.seconds", Long.MAX_VALUE);
    /** The number of plans per kill. */
    private static final int INTERVAL = Integer.getInteger("probe.kills", 4);

    private final List<Long> seeds = seeds();
    private final List<Plan> generated =
            seeds.stream().map(PlanOptions.chosen()::plan).toList();
    private final Map<TicketOperation, Integer> committedOperations = new EnumMap<>(TicketOperation.class);
    private final List<Probe.Run> violations = new ArrayList<>();
    private int plans;
    private int committed;

    @Test
    void transactionsStayAtomicWhenAnyProcessIsKilled() throws Exception {
        long start = System.nanoTime();
        try (KillTestBed bed = new KillTestBed(generated)) {
            LOG.warn("started in {} s", seconds(start));
            KillSchedule schedule =
                    new KillSchedule(PlanOptions.chosen(), INTERVAL, seeds.getFirst(), bed::awaitAllReady);
            runAll(bed, schedule);
            assertAll(
                    () -> assertThat(bed.wrongBalances()).as("lost updates").isEmpty(),
                    () -> assertThat(violations)
                            .withFailMessage(() -> report(schedule))
                            .isEmpty());
            await().atMost(REST).untilAsserted(() -> assertThat(bed.open()).isEmpty());
            // A run with only aborts could not detect a lost row, and one without kills would add no coverage.
            assertThat(committed).isGreaterThan(plans / 10);
            assertThat(schedule.kills()).anyMatch(kill -> kill.run().isPresent());
            if (PlanOptions.chosen().isTicketShop() && plans >= ENOUGH_FOR_EVERY_OPERATION) {
                LOG.warn("committed operations: {}", committedOperations);
                assertThat(committedOperations)
                        .containsOnlyKeys(EnumSet.complementOf(EnumSet.of(TicketOperation.RESERVE_SOLD_OUT)));
            }
        }
    }

    private void runAll(KillTestBed bed, KillSchedule schedule) throws Exception {
        long start = System.nanoTime();
        Queue<Future<List<Probe.Run>>> outcomes = new ArrayDeque<>();
        try (KillsProbe probe = new KillsProbe(bed, schedule)) {
            for (int from = 0; from < seeds.size() && seconds(start) < LIMIT; from += TOGETHER) {
                outcomes.add(probe.run(generated.subList(from, Math.min(from + TOGETHER, seeds.size()))));
                while (outcomes.size() > 1 && outcomes.element().isDone()) {
                    count(outcomes.remove().get());
                    if (plans % 100 == 0) {
                        log(schedule, start);
                    }
                }
            }
            for (Future<List<Probe.Run>> outcome : outcomes) {
                count(outcome.get());
            }
        } finally {
            log(schedule, start);
        }
    }

    private void count(List<Probe.Run> runs) {
        runs.stream().filter(run -> !run.violations().isEmpty()).forEach(run -> {
            violations.add(run);
            LOG.error("{}", run.describe());
        });
        runs.stream()
                .flatMap(TicketOperation::committedIn)
                .forEach(operation -> committedOperations.merge(operation, 1, Integer::sum));
        runs.forEach(run ->
                LOG.debug("Failures of a plan, seed={}, failures={}", run.plan().seed(), run.events()));
        plans += runs.size();
        committed += (int) runs.stream().filter(Probe.Run::returned).count();
    }

    private void log(KillSchedule schedule, long start) {
        Map<Victim, List<KillPoint>> killed = new EnumMap<>(Victim.class);
        List<String> spared = new ArrayList<>();
        for (Kill kill : schedule.kills()) {
            if (kill.run().isPresent()) {
                killed.computeIfAbsent(kill.plan().victim(), victim -> new ArrayList<>())
                        .add(kill.plan().moment());
            } else {
                spared.add(kill.plan().describe());
            }
        }
        LOG.warn(
                "{} plans, {} of them committed; {} kills {}; not reached {}; {} wrong; in {} s",
                plans,
                committed,
                schedule.kills().size() - spared.size(),
                killed,
                spared,
                violations.size(),
                seconds(start));
    }

    private static long seconds(long since) {
        return (System.nanoTime() - since) / 1_000_000_000;
    }

    private static List<Long> seeds() {
        String named = System.getProperty("probe.seed", "");
        if (!named.isBlank()) {
            return Stream.of(named.split(",")).map(Long::valueOf).distinct().toList();
        }
        int runs = Integer.getInteger("probe.kills.runs", 24 * Integer.getInteger("test.factor", 1));
        long first = Long.getLong("probe.first", 1);
        return LongStream.range(first, first + runs).boxed().toList();
    }

    private String report(KillSchedule schedule) {
        StringBuilder text = new StringBuilder(violations.size() + " plans went wrong, seeds "
                + violations.stream().map(run -> run.plan().seed()).toList());
        text.append(
                        "\n\nThe first of them, again: mvn -Pslow -Dskip.unit.tests -pl verification/system/features -am verify")
                .append(" -Dprobe.repertoire=" + System.getProperty(PlanOptions.PROPERTY, "whole"))
                .append(PlanOptions.settingsOption())
                .append(" -Dit.test=ProbeKillsIT -Dprobe.kills=%d -Dprobe.first=%d -Dprobe.kills.runs=%d\n"
                        .formatted(
                                INTERVAL,
                                Math.max(0, (violations.getFirst().plan().seed() - 1) / INTERVAL - 1) * INTERVAL + 1,
                                3 * INTERVAL));
        schedule.kills()
                .forEach(kill -> kill.run()
                        .ifPresent(run -> text.append('\n')
                                .append(kill.plan().describe())
                                .append(", in run ")
                                .append(run)));
        violations.stream().limit(20).forEach(run -> text.append("\n\n").append(run.describe()));
        return text.append('\n').toString();
    }
}
