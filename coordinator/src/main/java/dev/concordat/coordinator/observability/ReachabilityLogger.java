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
final class ReachabilityLogger implements AppliedListener {

    private static final Logger LOGGER = LoggerFactory.getLogger(ReachabilityLogger.class);

    /** Accessed only by the thread that applies entries, or under the feed's lock. */
    private boolean isLeader;

    ReachabilityLogger(AppliedFeed feed) {
        feed.subscribe(this);
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        if (!isLeader) {
            return;
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.ParticipantUnreachable unreachable) {
                LOGGER.atWarn()
                        .addKeyValue("participant", unreachable.participant())
                        .addKeyValue("error", unreachable.outage().error())
                        .log("Participant is unreachable");
            } else if (effect instanceof Effect.ParticipantReachable recovered) {
                LOGGER.atInfo()
                        .addKeyValue("participant", recovered.participant())
                        .addKeyValue(
                                "after",
                                Duration.between(
                                        recovered.outage().since().instant(),
                                        after.now().instant()))
                        .log("Participant is reachable again");
            }
        }
    }

    @Override
    public void onLeaderReady(CoordinatorState state) {
        isLeader = true;
    }

    @Override
    public void onNotLeader() {
        isLeader = false;
    }
}
