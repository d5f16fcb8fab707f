package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TicketPlansTest {

    @Test
    void sameSeedGivesSamePlan() {
        assertThat(plans()).isEqualTo(plans());
    }

    @Test
    void plansUseEveryOperation() {
        assertThat(plans().stream()
                        .flatMap(plan -> plan.steps().stream())
                        .flatMap(Step::all)
                        .filter(Step.Ticketing.class::isInstance)
                        .map(step -> ((Step.Ticketing) step).operation()))
                .contains(TicketOperation.values());
    }

    @Test
    void twoRoundsOfKillsCoverEveryMomentAndVictim() {
        List<KillPlan> kills = LongStream.range(0, 2L * KillPoint.values().length)
                .mapToObj(number -> KillPlan.numbered(number, PlanOptions.tickets()))
                .toList();

        assertThat(kills).extracting(KillPlan::moment).contains(KillPoint.values());
        assertThat(kills).extracting(KillPlan::victim).contains(KillPlan.Victim.values());
    }

    private static List<Plan> plans() {
        return LongStream.rangeClosed(1, 200)
                .mapToObj(PlanOptions.tickets()::plan)
                .toList();
    }
}
