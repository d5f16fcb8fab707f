package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.runtime.UndecidedBranches;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import org.springframework.stereotype.Component;

/** Registers the gauges of prepared branches that wait for a decision. */
@Component
final class UndecidedMeters {

    UndecidedMeters(MeterRegistry registry, UndecidedBranches undecided, InstantSource clock) {
        CoordinatorMetric.UNDECIDED.gauge(registry, () -> undecided.list(0).branches());
        CoordinatorMetric.OLDEST_UNDECIDED.gauge(registry, () -> oldestSeconds(undecided, clock));
    }

    private static double oldestSeconds(UndecidedBranches undecided, InstantSource clock) {
        return undecided.list(1).items().stream()
                .mapToDouble(oldest ->
                        Math.max(0, clock.millis() - oldest.createdAt().toEpochMilli()) / 1000.0)
                .findFirst()
                .orElse(0);
    }
}
