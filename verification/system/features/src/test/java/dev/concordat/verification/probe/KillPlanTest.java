package dev.concordat.verification.probe;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.KillPlan.Victim;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KillPlanTest {

    @Test
    void sameNumberYieldsTheSameKill() {
        assertThat(kills(100, PlanOptions.mixed())).isEqualTo(kills(100, PlanOptions.mixed()));
    }

    @Test
    void oneRoundKillsEveryVictimAtEveryApplicableMoment() {
        assertCovers(
                kills(21, PlanOptions.whole()),
                EnumSet.range(Victim.INITIATOR, Victim.LEADER),
                EnumSet.range(KillPoint.STEP, KillPoint.ORDER_EXECUTED));
        assertCovers(kills(52, PlanOptions.mixed()), EnumSet.allOf(Victim.class), EnumSet.allOf(KillPoint.class));
    }

    @Test
    void threeKillsOfADefaultRunHitEachVictim() {
        assertThat(kills(3, PlanOptions.whole()))
                .extracting(KillPlan::victim)
                .containsExactly(Victim.INITIATOR, Victim.PARTICIPANT, Victim.LEADER);
    }

    private static void assertCovers(List<KillPlan> kills, Set<Victim> victims, Set<KillPoint> moments) {
        Map<Victim, Set<KillPoint>> seen =
                new HashMap<>(kills.stream().collect(groupingBy(KillPlan::victim, mapping(KillPlan::moment, toSet()))));
        Set<KillPoint> ofInitiator = EnumSet.copyOf(moments);
        ofInitiator.removeAll(Set.of(KillPoint.PREPARE_REQUESTED, KillPoint.PREPARED));

        assertThat(seen).containsOnlyKeys(victims);
        assertThat(seen.remove(Victim.INITIATOR)).isEqualTo(ofInitiator);
        assertThat(seen.values()).containsOnly(moments);
    }

    private static List<KillPlan> kills(int count, PlanOptions planOptions) {
        return LongStream.range(0, count)
                .mapToObj(number -> KillPlan.numbered(number, planOptions))
                .toList();
    }
}
