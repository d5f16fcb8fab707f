package dev.concordat.verification.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.concordat.verification.services.Comparison.Aspect;
import dev.concordat.verification.services.script.Script;
import dev.concordat.verification.services.script.ScriptSuite;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the first {@code 2 * test.factor} fixed suites, or {@code scripts.services} suites from {@code scripts.seed} on.
 * Each has {@code scripts.count} scripts.
 */
@Tag("campaign")
class MonolithComparisonIT {

    private static final int MAX_FAILURES = 3;

    /** Reached only by a failing script. */
    private static final Duration WAIT = Duration.ofSeconds(Long.getLong("scripts.wait", 30));

    /** The time that all failures of a run may spend on shrinking. */
    private Duration shrinkingLeft = Duration.ofSeconds(Long.getLong("services.shrink", 180));

    @TestFactory
    Stream<DynamicTest> servicesBehaveLikeAMonolith() {
        return DynamicTest.stream(suites(), suite -> "seed " + suite.seed(), this::run);
    }

    private static Stream<ScriptSuite> suites() {
        Long seed = Long.getLong("scripts.seed");
        Long count = Long.getLong("scripts.services");
        if (seed == null && count == null) {
            return ScriptSuite.fixed().stream().limit(2L * Integer.getInteger("test.factor", 1));
        }
        long first = seed == null ? new SplittableRandom().nextLong(1_000_000_000) : seed;
        return LongStream.range(first, first + (count == null ? 1 : count)).mapToObj(ScriptSuite::of);
    }

    private static int[] indexes() {
        Integer only = Integer.getInteger("scripts.only");
        return only != null
                ? new int[] {only}
                : IntStream.range(0, Integer.getInteger("scripts.count", 25)).toArray();
    }

    private void run(ScriptSuite suite) throws IOException, SQLException {
        int[] indexes = indexes();
        System.out.printf(
                "Comparing %s; replay with -Dit.test=MonolithComparisonIT -Dscripts.seed=%d -Dscripts.count=%d%n",
                suite, suite.seed(), indexes.length);
        try (Resources resources = new Resources()) {
            Comparison comparison = new Comparison(suite.service(), resources);
            List<String> failures = new ArrayList<>();
            for (int i = 0; i < indexes.length && failures.size() < MAX_FAILURES; i++) {
                Map<Aspect, String> differences = comparison.run(suite.script(indexes[i]), WAIT);
                if (!differences.isEmpty()) {
                    failures.add(report(comparison, suite, indexes[i], differences));
                    System.out.println(failures.getLast());
                }
            }
            assertAll(failures.stream().map(failure -> () -> {
                throw new AssertionError(failure);
            }));
            assertThat(comparison.finish()).as("late effects of %s", suite).isEmpty();
            System.out.printf(
                    "Seed %d: %d scripts passed, of which %d committed%n",
                    suite.seed(), indexes.length, comparison.commits());
        }
    }

    private String report(Comparison comparison, ScriptSuite suite, int index, Map<Aspect, String> differences) {
        Instant end = Instant.now().plus(shrinkingLeft);
        Script smallest = suite.script(index);
        Map<Aspect, String> remaining = differences;
        List<Script> candidates = smallest.simpler().toList();
        for (int i = 0; i < candidates.size() && Instant.now().isBefore(end); ) {
            Map<Aspect, String> found = comparison.run(candidates.get(i), WAIT);
            if (found.containsKey(differences.keySet().iterator().next())) {
                smallest = candidates.get(i);
                remaining = found;
                candidates = smallest.simpler().toList();
            } else {
                i++;
            }
        }
        shrinkingLeft = Duration.between(Instant.now(), end);
        return "%s differ in %s%nReplay with -Dit.test=MonolithComparisonIT -Dscripts.seed=%d -Dscripts.only=%d%nShrunk to: %s%n%s"
                .formatted(differences.keySet(), suite, suite.seed(), index, smallest, remaining);
    }
}
