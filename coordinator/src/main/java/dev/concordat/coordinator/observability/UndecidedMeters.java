package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.runtime.UndecidedBranches;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;

/** Registers the gauges of prepared branches that wait for a decision. */
@Component
final class UndecidedMeters {

    UndecidedMeters(MeterRegistry registry, UndecidedBranches undecided, InstantSource clock) {
        gauge(registry, CoordinatorMetric.UNDECIDED, () -> undecided.list(0).branches());
        gauge(registry, CoordinatorMetric.OLDEST_UNDECIDED, () -> oldestSeconds(undecided, clock));
    }

    private static double oldestSeconds(UndecidedBranches undecided, InstantSource clock) {
        return undecided.list(1).items().stream()
                .mapToDouble(oldest ->
                        Math.max(0, clock.millis() - oldest.createdAt().toEpochMilli()) / 1000.0)
                .findFirst()
                .orElse(0);
    }

    private static void gauge(MeterRegistry registry, CoordinatorMetric metric, Supplier<Number> value) {
        Gauge.builder(metric.getName(), value)
                .description(metric.description())
                .baseUnit(metric.getBaseUnit())
                .register(registry);
    }
}
