package dev.concordat.verification.services;

import static org.junit.jupiter.api.Assertions.assertAll;

import dev.concordat.verification.services.plan.Example;
import dev.concordat.verification.services.plan.Generator;
import dev.concordat.verification.services.plan.Pairwise;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Suite;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the first {@code 3 * test.factor} of the suites that cover all pairs of values, or {@code services.count}
 * whole suites from {@code services.seed} on. Services run one at a time, because the starter's detection of tasks without a
 * context spans the JVM.
 */
@Tag("campaign")
@Tag("randomized")
class GeneratedServicesIT {

    /** After this many failures in a row, the service itself is taken to be broken. */
    private static final int MAX_CONSECUTIVE_FAILURES = 5;

    /** The time that all failures of a run may spend on shrinking. */
    private Duration shrinkingLeft = Duration.ofSeconds(Long.getLong("services.shrink", 180));

    @TestFactory
    Stream<DynamicTest> plansAreAtomicTransparentAndClean() {
        return DynamicTest.stream(suites(), suite -> "seed " + suite.seed(), this::run);
    }

    private static Stream<Suite> suites() {
        Long seed = Long.getLong("services.seed");
        Long count = Long.getLong("services.count");
        if (seed == null && count == null) {
            return Pairwise.suites().stream().limit(3L * Integer.getInteger("test.factor", 1));
        }
        long first = seed == null ? new SplittableRandom().nextLong(1_000_000_000) : seed;
        return LongStream.range(first, first + (count == null ? 1 : count))
                .mapToObj(Generator::suite)
                .map(GeneratedServicesIT::selectPlan);
    }

    private static Suite selectPlan(Suite suite) {
        Integer index = Integer.getInteger("services.plan");
        return index == null
                ? suite
                : new Suite(suite.seed(), suite.service(), List.of(suite.plans().get(index)));
    }

    /** Continues after a failure, so that a frequent fault does not hide a rare one. */
    private void run(Suite suite) {
        List<AssertionError> failures = new ArrayList<>();
        int consecutive = 0;
        try (Runner runner = new Runner()) {
            for (Plan plan : suite.plans()) {
                Optional<AssertionError> failure = run(runner, suite, plan);
                failure.ifPresent(failures::add);
                consecutive = failure.isPresent() ? consecutive + 1 : 0;
                if (consecutive == MAX_CONSECUTIVE_FAILURES) {
                    break;
                }
            }
            assertAll(failures.stream().map(failure -> () -> {
                throw failure;
            }));
            System.out.printf(
                    "Seed %d: %d plans passed, of which %d committed%n",
                    suite.seed(), suite.plans().size(), runner.commits());
        }
    }

    private Optional<AssertionError> run(Runner runner, Suite suite, Plan plan) {
        Example example = new Example(suite.service(), plan);
        return runner.run(example).map(violation -> {
            String report =
                    "%s%nReplay with -Dit.test=GeneratedServicesIT -Dservices.seed=%d, and alone with -Dservices.plan=%d%s%nShrunk to:%s"
                            .formatted(
                                    violation.getMessage(),
                                    suite.seed(),
                                    Generator.suite(suite.seed()).plans().indexOf(plan),
                                    example,
                                    shrink(runner, example, violation));
            System.out.println(report);
            return new AssertionError(report, violation);
        });
    }

    private Example shrink(Runner runner, Example example, Violation violation) {
        Instant end = Instant.now().plus(shrinkingLeft);
        Example smallest = example.shrink(simpler -> Instant.now().isBefore(end)
                && runner.run(simpler)
                        .filter(found -> found.rule == violation.rule)
                        .isPresent());
        shrinkingLeft = Duration.between(Instant.now(), end);
        return smallest;
    }
}
