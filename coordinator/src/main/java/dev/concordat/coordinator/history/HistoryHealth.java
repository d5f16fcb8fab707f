package dev.concordat.coordinator.history;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Reports whether the history is being written. It is in no health group, because a node works without the history. */
final class HistoryHealth implements HealthIndicator {

    private final HistoryWriter historyWriter;
    private final HistoryAvailability availability;

    HistoryHealth(HistoryWriter historyWriter, HistoryAvailability availability) {
        this.historyWriter = historyWriter;
        this.availability = availability;
    }

    @Override
    public Health health() {
        HistoryAvailability.DatabaseOutage outage = availability.outage();
        Health.Builder health = outage == null
                ? Health.up()
                : Health.unknown().withDetail("since", outage.since()).withDetail("reason", outage.reason());
        return health.withDetail("lagSeconds", historyWriter.lag().toSeconds()).build();
    }
}
