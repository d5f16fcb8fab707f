package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.runtime.UndecidedBranches;
import dev.concordat.coordinator.runtime.UnlistedBranches;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import org.springframework.stereotype.Component;

/** Registers the meters of the branches that only their inquiries reveal. */
@Component
final class UndecidedMeters {

    UndecidedMeters(
            MeterRegistry registry, UndecidedBranches undecided, UnlistedBranches unlisted, InstantSource clock) {
        CoordinatorMetric.UNLISTED.counter(registry, unlisted, UnlistedBranches::count);
        CoordinatorMetric.UNDECIDED.gauge(registry, () -> undecided.list(0).branches());
        CoordinatorMetric.OLDEST_UNDECIDED.gauge(registry, () -> oldestSeconds(undecided, clock));
    }

    private static double oldestSeconds(UndecidedBranches undecided, InstantSource clock) {
        return undecided.oldestInquired().stream()
                .mapToDouble(oldest ->
                        Math.max(0, clock.millis() - oldest.createdAt().toEpochMilli()) / 1000.0)
                .findFirst()
                .orElse(0);
    }
}
