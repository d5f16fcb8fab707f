package dev.concordat.coordinator.history;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Reports whether the history is being written. It is in no health group, because a node works without the history. */
final class HistoryHealth implements HealthIndicator {

    private final Feeder feeder;
    private final FeedCondition condition;

    HistoryHealth(Feeder feeder, FeedCondition condition) {
        this.feeder = feeder;
        this.condition = condition;
    }

    @Override
    public Health health() {
        FeedCondition.Away away = condition.away();
        Health.Builder health = away == null
                ? Health.up()
                : Health.unknown().withDetail("since", away.since()).withDetail("reason", away.reason());
        return health.withDetail("lagSeconds", feeder.lag().toSeconds()).build();
    }
}
