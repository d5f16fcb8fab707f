package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.Step.Boundary;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.WriteMethod;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlanGeneratorTest {

    private static final List<Plan> PLANS =
            LongStream.range(0, 2_000).mapToObj(PlanGeneratorTest::generate).toList();

    private static Plan generate(long seed) {
        return new PlanGenerator(seed, PlanOptions.contextless()).generate();
    }

    @Test
    void sameSeedGeneratesTheSamePlan() {
        assertThat(generate(42)).isEqualTo(generate(42)).isNotEqualTo(generate(43));
    }

    @Test
    void generatesEveryChoiceOfTheRepertoire() {
        String all = String.join("\n", PLANS.stream().map(Plan::printed).toList());

        PlanOptions whole = PlanOptions.contextless();
        assertThat(List.of(
                        whole.stores(),
                        whole.means(),
                        whole.boundaries(),
                        whole.ends(),
                        whole.clients(),
                        whole.networkFaults()))
                .allSatisfy(choices -> assertThat(choices).allMatch(choice -> all.contains(choice.toString())));
        assertThat(List.of(whole.handlers(), whole.responses(), whole.threads(), whole.scopes()))
                .allSatisfy(choices -> assertThat(choices).allMatch(choice -> all.contains(choice.toString())));
    }

    @Test
    void mixedPlansUseEveryMeans() {
        assertThat(LongStream.range(0, 200)
                        .mapToObj(seed -> new PlanGenerator(seed, PlanOptions.mixed()).generate())
                        .flatMap(plan -> plan.steps().stream())
                        .flatMap(Step::all)
                        .filter(Step.Write.class::isInstance)
                        .map(step -> ((Step.Write) step).means()))
                .contains(WriteMethod.values());
    }

    @Test
    void aFairShareOfPlansIsFaultFree() {
        assertThat(PLANS.stream().filter(Plan::isHarmless)).hasSizeBetween(PLANS.size() / 5, PLANS.size() / 2);
    }

    @Test
    void generatesNoStepThatSpringCannotExecute() {
        assertThat(PLANS.stream().flatMap(plan -> plan.steps().stream()).flatMap(Step::all))
                .noneMatch(step -> step instanceof Step.Local local
                        && local.boundary() == Boundary.NESTED
                        && local.store() == Store.DEFAULT)
                .noneMatch(step -> step instanceof Step.Write write
                        && write.means() == WriteMethod.JPA
                        && write.store() != Store.DEFAULT);
    }
}
