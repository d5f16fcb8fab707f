package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.Death.Victim;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DeathTest {

    private static final List<Plan> PLANS = LongStream.rangeClosed(1, 600)
            .mapToObj(seed -> new PlanDraw(seed, Repertoire.whole()).draw())
            .toList();

    @Test
    void samePlanYieldsTheSameKill() {
        assertThat(PLANS).allSatisfy(plan -> assertThat(Death.in(plan)).isEqualTo(Death.in(plan)));
    }

    @Test
    void everyVictimIsKilledAtEveryApplicableMoment() {
        Map<Victim, Set<Moment>> moments = new EnumMap<>(Victim.class);
        PLANS.stream().map(Death::in).forEach(death -> moments.computeIfAbsent(
                        death.victim(), victim -> EnumSet.noneOf(Moment.class))
                .add(death.moment()));

        assertThat(moments).containsOnlyKeys(Death.victims(Repertoire.whole()));
        // The initiator prepares its own branches without a prepare order.
        assertThat(moments.remove(Victim.INITIATOR))
                .containsExactly(Moment.STEP, Moment.WORK_DONE, Moment.OUTCOME_KNOWN, Moment.TOLD, Moment.OBEYED);
        assertThat(moments.values()).allSatisfy(seen -> assertThat(seen).containsExactly(Moment.values()));
    }

    @Test
    void sixKillsOfADefaultRunHitEachVictimTwice() {
        assertThat(PLANS.stream()
                        .filter(plan -> plan.seed() % 4 == 0)
                        .limit(6)
                        .map(plan -> Death.in(plan).victim())
                        .toList())
                .satisfies(victims -> assertThat(Death.victims(Repertoire.whole()))
                        .allSatisfy(victim ->
                                assertThat(victims).filteredOn(victim::equals).hasSize(2)));
    }
}
