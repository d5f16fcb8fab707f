package dev.concordat.verification.probe;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.Death.Victim;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DeathTest {

    @Test
    void sameNumberYieldsTheSameKill() {
        assertThat(kills(100, Repertoire.mixed())).isEqualTo(kills(100, Repertoire.mixed()));
    }

    @Test
    void oneRoundKillsEveryVictimAtEveryApplicableMoment() {
        assertCovers(
                kills(21, Repertoire.whole()),
                EnumSet.range(Victim.INITIATOR, Victim.LEADER),
                EnumSet.range(Moment.STEP, Moment.OBEYED));
        assertCovers(kills(52, Repertoire.mixed()), EnumSet.allOf(Victim.class), EnumSet.allOf(Moment.class));
    }

    @Test
    void threeKillsOfADefaultRunHitEachVictim() {
        assertThat(kills(3, Repertoire.whole()))
                .extracting(Death::victim)
                .containsExactly(Victim.INITIATOR, Victim.PARTICIPANT, Victim.LEADER);
    }

    private static void assertCovers(List<Death> kills, Set<Victim> victims, Set<Moment> moments) {
        Map<Victim, Set<Moment>> seen =
                new HashMap<>(kills.stream().collect(groupingBy(Death::victim, mapping(Death::moment, toSet()))));
        Set<Moment> ofInitiator = EnumSet.copyOf(moments);
        ofInitiator.removeAll(Set.of(Moment.ASKED_TO_PREPARE, Moment.PREPARED));

        assertThat(seen).containsOnlyKeys(victims);
        assertThat(seen.remove(Victim.INITIATOR)).isEqualTo(ofInitiator);
        assertThat(seen.values()).containsOnly(moments);
    }

    private static List<Death> kills(int count, Repertoire repertoire) {
        return LongStream.range(0, count)
                .mapToObj(number -> Death.numbered(number, repertoire))
                .toList();
    }
}
