package dev.concordat.verification.chaos.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScheduleGeneratorTest {

    private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

    @Test
    void theSameSeedGivesTheSameSchedule() {
        assertThat(ScheduleGenerator.generate(7, 20, ALL)).isEqualTo(ScheduleGenerator.generate(7, 20, ALL));
    }

    @Test
    void anotherSeedGivesAnotherSchedule() {
        assertThat(ScheduleGenerator.generate(7, 20, ALL)).isNotEqualTo(ScheduleGenerator.generate(8, 20, ALL));
    }

    @Test
    void longScheduleContainsEveryRandomFaultKind() {
        Set<FaultKind> drawn = ScheduleGenerator.generate(1, 120, ALL).rounds().stream()
                .flatMap(round -> round.steps().stream())
                .map(step -> step.fault().kind())
                .collect(Collectors.toSet());
        assertThat(drawn).isEqualTo(EnumSet.complementOf(EnumSet.of(FaultKind.REPLACE)));
    }

    @Test
    void generatesOnlyTheRequestedFaultKinds() {
        Set<FaultKind> some = FaultKind.parse("kill, one-way");
        assertThat(ScheduleGenerator.generate(3, 10, some).rounds())
                .flatExtracting(Round::steps)
                .allSatisfy(step -> assertThat(some).contains(step.fault().kind()));
    }

    @Test
    void rejectsUnknownFaultKindAndListsValidOnes() {
        assertThatThrownBy(() -> FaultKind.parse("kill,earthquake"))
                .hasMessageContaining("earthquake")
                .hasMessageContaining("power-cut");
    }

    @Test
    void noHostIsPartitionedFromItself() {
        ScheduleGenerator.generate(5, 240, ALL).rounds().stream()
                .flatMap(round -> round.steps().stream())
                .map(Step::fault)
                .filter(Fault.Partition.class::isInstance)
                .map(Fault.Partition.class::cast)
                .forEach(partition -> assertThat(partition.side()).doesNotContainAnyElementsOf(partition.others()));
    }
}
