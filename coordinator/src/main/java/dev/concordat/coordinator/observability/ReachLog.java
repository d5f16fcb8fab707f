package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Logs once when a participant becomes unreachable and once when it recovers. Only the leader, which calls it, logs.
 */
@Component
final class ReachLog implements AppliedListener {

    private static final Logger LOGGER = LoggerFactory.getLogger(ReachLog.class);

    /** Accessed only by the thread that applies entries, or under the feed's lock. */
    private boolean leads;

    ReachLog(AppliedFeed feed) {
        feed.subscribe(this);
    }

    @Override
    public void applied(List<Effect> effects, CoordinatorState after) {
        if (!leads) {
            return;
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.OutOfReach lost) {
                LOGGER.atWarn()
                        .addKeyValue("participant", lost.participant())
                        .addKeyValue("error", lost.outage().error())
                        .log("Participant is unreachable");
            } else if (effect instanceof Effect.BackInReach back) {
                LOGGER.atInfo()
                        .addKeyValue("participant", back.participant())
                        .addKeyValue(
                                "after",
                                Duration.between(
                                        back.outage().since().instant(),
                                        after.now().instant()))
                        .log("Participant is reachable again");
            }
        }
    }

    @Override
    public void leading(CoordinatorState state) {
        leads = true;
    }

    @Override
    public void notLeading() {
        leads = false;
    }
}
