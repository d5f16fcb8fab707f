package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.Step.Boundary;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.WriteMethod;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlanShrinkerTest {

    private static final Step WRITE = new Step.Write(Store.DEFAULT, WriteMethod.JDBC);
    private static final Step ROLE = new Step.Write(Store.DEFAULT, WriteMethod.ROLE);

    @Test
    void keepsOnlyTheFailingStep() {
        Plan plan = new Plan(
                1,
                List.of(
                        local(WRITE, WRITE),
                        new Step.SeparateScope(Step.Scope.REQUIRED, List.of(local(WRITE, ROLE)), true)),
                true,
                true,
                End.THROW);

        assertThat(new PlanShrinker(PlanShrinkerTest::hasRole, 1_000).smallest(plan))
                .isEqualTo(new Plan(1, List.of(local(ROLE)), false, false, End.RETURN));
    }

    @Test
    void shrinkingStopsAtTheTrialLimit() {
        Plan plan = new Plan(1, List.of(local(WRITE, ROLE)), false, false, End.RETURN);

        assertThat(new PlanShrinker(PlanShrinkerTest::hasRole, 0).smallest(plan))
                .isEqualTo(plan);
    }

    @Test
    void everyPlanShrinksToNothingIfAllOfThemFail() {
        LongStream.range(0, 200)
                .mapToObj(seed -> new PlanGenerator(seed, PlanOptions.whole()).generate())
                .forEach(plan -> assertThat(new PlanShrinker(any -> true, 10_000).smallest(plan))
                        .isEqualTo(new Plan(plan.seed(), List.of(), false, false, End.RETURN)));
    }

    private static boolean hasRole(Plan plan) {
        return plan.steps().stream().flatMap(Step::all).anyMatch(ROLE::equals);
    }

    private static Step local(Step... steps) {
        return new Step.Local(Store.DEFAULT, Boundary.REQUIRED, List.of(steps), End.RETURN, false);
    }
}
