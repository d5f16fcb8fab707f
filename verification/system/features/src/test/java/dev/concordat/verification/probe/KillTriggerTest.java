package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.KillPlan.Victim;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class KillTriggerTest {

    private static final String SHOP = "shop-1/1";
    private static final String STOCK = "stock-1/2";

    @Test
    void theInitiatorDiesAtItsOwnStep() {
        KillTrigger trigger = trigger(Victim.INITIATOR, KillPoint.STEP, 2);

        assertThat(trigger.reached(KillPoint.STEP, SHOP)).isEmpty();
        assertThat(trigger.reached(KillPoint.STEP, STOCK)).isEmpty();
        assertThat(trigger.reached(KillPoint.STEP, SHOP)).contains(SHOP);
    }

    @Test
    void aParticipantDiesBetweenItsCallsToo() {
        KillTrigger trigger = trigger(Victim.PARTICIPANT, KillPoint.STEP, 2);

        assertThat(trigger.reached(KillPoint.STEP, SHOP)).isEmpty();
        assertThat(trigger.reached(KillPoint.STEP, STOCK)).isEmpty();
        assertThat(trigger.reached(KillPoint.STEP, SHOP)).contains(STOCK);
    }

    @Test
    void killsTheParticipantThatReceivesTheOrder() {
        KillTrigger trigger = trigger(Victim.PARTICIPANT, KillPoint.ORDER_RECEIVED, 1);

        assertThat(trigger.reached(KillPoint.ORDER_RECEIVED, SHOP)).isEmpty();
        assertThat(trigger.reached(KillPoint.ORDER_EXECUTED, STOCK)).isEmpty();
        assertThat(trigger.reached(KillPoint.ORDER_RECEIVED, STOCK)).contains(STOCK);
    }

    @Test
    void killsTheLeaderAtAStepOfAnyProcess() {
        KillTrigger trigger = trigger(Victim.LEADER, KillPoint.STEP, 2);

        assertThat(trigger.reached(KillPoint.STEP, SHOP)).isEmpty();
        assertThat(trigger.reached(KillPoint.STEP, STOCK)).contains(KillTrigger.LEADER);
    }

    @Test
    void killsTheDatabaseAtTheMomentOfAnyProcess() {
        KillTrigger trigger = trigger(Victim.DATABASE, KillPoint.TCC_CONFIRM, 1);

        assertThat(trigger.reached(KillPoint.TCC_TRY, SHOP)).isEmpty();
        assertThat(trigger.reached(KillPoint.TCC_CONFIRM, STOCK)).contains(KillTrigger.DATABASE);
    }

    @Test
    void killsAtMostOnce() {
        KillTrigger trigger = trigger(Victim.INITIATOR, KillPoint.STEP, 1);

        assertThat(trigger.reached(KillPoint.STEP, SHOP)).contains(SHOP);
        assertThat(trigger.reached(KillPoint.STEP, SHOP)).isEmpty();
        assertThat(trigger.reached(KillPoint.WORK_DONE, SHOP)).isEmpty();
    }

    private static KillTrigger trigger(Victim victim, KillPoint killPoint, int step) {
        return new KillTrigger(new Kill(new KillPlan(victim, killPoint, step, Duration.ZERO)), SHOP);
    }
}
