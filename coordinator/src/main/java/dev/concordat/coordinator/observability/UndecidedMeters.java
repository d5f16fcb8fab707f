package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.runtime.OpenTransactionTracker;
import dev.concordat.coordinator.runtime.OrphanedBranches;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import org.springframework.stereotype.Component;

/** Registers the meters of the branches that only their inquiries reveal. */
@Component
final class UndecidedMeters {

    UndecidedMeters(
            MeterRegistry registry,
            OpenTransactionTracker openTransactions,
            OrphanedBranches orphans,
            InstantSource clock) {
        CoordinatorMetric.UNLISTED.counter(registry, orphans, OrphanedBranches::count);
        CoordinatorMetric.UNDECIDED.gauge(
                registry, () -> openTransactions.list(0).branches());
        CoordinatorMetric.OLDEST_UNDECIDED.gauge(registry, () -> oldestSeconds(openTransactions, clock));
    }

    private static double oldestSeconds(OpenTransactionTracker openTransactions, InstantSource clock) {
        return openTransactions.oldestInquired().stream()
                .mapToDouble(oldest ->
                        Math.max(0, clock.millis() - oldest.createdAt().toEpochMilli()) / 1000.0)
                .findFirst()
                .orElse(0);
    }
}
