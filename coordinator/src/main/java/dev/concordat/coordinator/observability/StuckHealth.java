package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.health.NodeVitals;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/**
 * Reports down while the log is stuck, which a restart may fix. It is part of the liveness group only; a restart fixes
 * no other condition.
 */
@Component("stuck")
final class StuckHealth implements HealthIndicator {

    private final NodeVitals vitals;

    StuckHealth(NodeVitals vitals) {
        this.vitals = vitals;
    }

    @Override
    public Health health() {
        @Nullable String stuck = vitals.stuckReason();
        return stuck == null
                ? Health.up().build()
                : Health.down().withDetail("detail", stuck).build();
    }
}
