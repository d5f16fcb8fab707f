package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.NeedsLocalMySql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs generated applications in a {@linkplain ProbeTestBed deployed setup}, with a real PostgreSQL and a real coordinator.
 * Every row must match its decision, nothing may be prepared 10 s later, and no update may be lost.
 */
@Tag("slow")
@Tag("randomized")
class ProbeIT {

    private static final Logger LOG = LoggerFactory.getLogger(ProbeIT.class);
    private static final int BATCH = 50;

    /** In every group of this many plans, the second batch includes a restart. */
    private static final int RESTART_EVERY = 500;

    private static final int SHRINKING_TRIALS = 40;

    @Test
    void rowsOfGeneratedTransactionsMatchTheirDecisions() throws IOException {
        run("probe", PlanOptions.chosen(), seeds());
    }

    @Test
    @Tag("campaign")
    @NeedsLocalMySql
    void mariaDbRowsTccEffectsAndMessagesMatchTheirDecisions() throws IOException {
        run(
                "mixed",
                PlanOptions.mixed(),
                LongStream.rangeClosed(1, BATCH).boxed().toList());
    }

    @Test
    @Tag("campaign")
    void threadsWithoutAContextLeaveNoRows() throws IOException {
        PlanOptions contextless = PlanOptions.contextless();
        run(
                "contextless",
                contextless,
                LongStream.iterate(1, seed -> seed + 1)
                        .filter(seed ->
                                contextless.plan(seed).steps().stream().anyMatch(Step.Parallel.class::isInstance))
                        .limit(BATCH)
                        .boxed()
                        .toList());
    }

    private static void run(String prefix, PlanOptions planOptions, List<Long> seeds) throws IOException {
        assertThat(planOptions.isTicketShop())
                .as("only ProbeKillsIT runs the ticket shop")
                .isFalse();
        long start = System.nanoTime();
        List<Probe.Run> violations = new ArrayList<>();
        int committed = 0;
        try (ProbeTestBed bed = new ProbeTestBed(prefix, planOptions)) {
            Probe probe = new Probe(bed);
            long ready = System.nanoTime();
            for (int from = 0; from < seeds.size(); from += BATCH) {
                List<Plan> plans = seeds.subList(from, Math.min(from + BATCH, seeds.size())).stream()
                        .map(seed -> new PlanGenerator(seed, planOptions).generate())
                        .toList();
                List<Probe.Run> runs = from % RESTART_EVERY == BATCH ? probe.runWithRestart(plans) : probe.run(plans);
                runs.stream().filter(run -> !run.violations().isEmpty()).forEach(run -> {
                    // Shrinking may take minutes, and an interrupted test would lose the seed.
                    LOG.error("Plan violates the oracle: {}", run.describe());
                    violations.add(run);
                });
                committed += (int) runs.stream().filter(Probe.Run::returned).count();
            }
            LOG.warn(
                    "{} plans, {} of them committed, {} wrong, in {} s after {} s of starting",
                    seeds.size(),
                    committed,
                    violations.size(),
                    (System.nanoTime() - ready) / 1_000_000_000,
                    (ready - start) / 1_000_000_000);
            assertThat(violations)
                    .withFailMessage(() -> report(probe, planOptions, violations))
                    .isEmpty();
        }
        // A run with only aborts could not detect a lost row.
        assertThat(committed).isGreaterThan(seeds.size() / 10);
    }

    private static List<Long> seeds() {
        String named = System.getProperty("probe.seed", "");
        if (!named.isBlank()) {
            return Stream.of(named.split(",")).map(Long::valueOf).toList();
        }
        int runs = 2 * BATCH * Integer.getInteger("test.factor", 1);
        long first = Long.parseLong(System.getProperty("probe.first", "1"));
        return LongStream.range(first, first + runs).boxed().toList();
    }

    private static String report(Probe probe, PlanOptions planOptions, List<Probe.Run> violations) {
        StringBuilder text = new StringBuilder(violations.size() + " plans went wrong, seeds "
                + violations.stream().map(run -> run.plan().seed()).toList());
        Probe.Run first = violations.getFirst();
        Plan smallest = new PlanShrinker(
                        plan -> !probe.run(List.of(plan))
                                .getFirst()
                                .violations()
                                .isEmpty(),
                        SHRINKING_TRIALS)
                .smallest(first.plan());
        text.append(
                        "\n\nThe first of them, again: mvn -Pslow -Dskip.unit.tests -pl verification/system/features -am verify -Dit.test=ProbeIT#rowsOf*")
                .append(planOptions.isMixed() ? " -Dprobe.repertoire=mixed" : "")
                .append(planOptions.isContextless() ? " -Dprobe.repertoire=contextless" : "")
                .append(" -Dprobe.seed=")
                .append(first.plan().seed())
                .append("\n")
                .append(first.describe())
                .append("\n\nAs small as it still fails:\n")
                .append(smallest.printed());
        violations.stream().skip(1).limit(20).forEach(run -> text.append("\n\n").append(run.describe()));
        return text.append('\n').toString();
    }
}
