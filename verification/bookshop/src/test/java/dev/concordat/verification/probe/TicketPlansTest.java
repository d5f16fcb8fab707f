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
        List<Death> kills = LongStream.range(0, 2L * Moment.values().length)
                .mapToObj(number -> Death.numbered(number, Repertoire.tickets()))
                .toList();

        assertThat(kills).extracting(Death::moment).contains(Moment.values());
        assertThat(kills).extracting(Death::victim).contains(Death.Victim.values());
    }

    private static List<Plan> plans() {
        return LongStream.rangeClosed(1, 200)
                .mapToObj(Repertoire.tickets()::plan)
                .toList();
    }
}
