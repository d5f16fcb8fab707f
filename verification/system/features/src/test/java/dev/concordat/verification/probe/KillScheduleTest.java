package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KillScheduleTest {

    private final KillSchedule schedule = new KillSchedule(PlanOptions.mixed(), 10, 31, () -> {});
    private final Kill first = Objects.requireNonNull(schedule.next());

    @Test
    void killStaysPendingUntilARunTriggersIt() {
        first.trigger("no leader", () -> false);
        assertThat(Stream.generate(schedule::next).limit(50)).containsOnly(first);

        first.trigger("first", () -> true);
        first.trigger("second", () -> true);

        assertThat(first.run()).contains("first");
        assertThat(Stream.generate(schedule::next).limit(KillSchedule.DURING_RESTART))
                .containsOnlyNulls();
        assertThat(schedule.next()).isNotNull().isNotSameAs(first);
    }

    @Test
    void killsFollowAtTheIntervalAndContinueTheSequenceOfEarlierSeeds() {
        first.trigger("first", () -> true);

        assertThat(Stream.generate(schedule::next).limit(9)).containsOnlyNulls();
        assertThat(Objects.requireNonNull(schedule.next()).plan()).isEqualTo(KillPlan.numbered(4, PlanOptions.mixed()));
    }

    @Test
    void killThatNoRunReachesIsGivenUp() {
        assertThat(Stream.generate(schedule::next).limit(KillSchedule.LONGEST_PENDING))
                .last()
                .isNull();

        first.trigger("late", () -> true);

        assertThat(first.run()).isEmpty();
    }
}
