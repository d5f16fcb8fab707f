package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.observability.CoordinatorMetric;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;

/** Registers the gauges of LRAs. A top-level LRA and its nested LRAs count as one. */
@Component
final class LraMeters {

    /** Lets the gauges of one scrape share one scan. */
    private static final long CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final Map<CoordinatorMetric, Predicate<LraTree>> CONDITIONS = Map.of(
            CoordinatorMetric.ACTIVE_LRAS,
            tree -> tree.root().isActive(),
            CoordinatorMetric.RECOVERING_LRAS,
            tree -> !CallbackPlan.pending(tree).isEmpty(),
            CoordinatorMetric.BLOCKED_LRAS,
            LraMeters::isBlocked,
            CoordinatorMetric.FAILED_LRAS,
            LraMeters::hasFailed);

    private final LraStore store;
    private Map<CoordinatorMetric, Long> counts = Map.of();
    private long countedAt = System.nanoTime() - CACHE_NANOS;

    LraMeters(MeterRegistry registry, LraStore store) {
        this.store = store;
        for (CoordinatorMetric metric : CONDITIONS.keySet()) {
            metric.gauge(registry, () -> count(metric));
        }
    }

    private synchronized long count(CoordinatorMetric metric) {
        if (System.nanoTime() - countedAt >= CACHE_NANOS) {
            counts = store.unfinishedOnThisNode()
                    .flatMap(tree -> CONDITIONS.entrySet().stream()
                            .filter(condition -> condition.getValue().test(tree)))
                    .collect(Collectors.groupingBy(Map.Entry::getKey, Collectors.counting()));
            countedAt = System.nanoTime();
        }
        return counts.getOrDefault(metric, 0L);
    }

    private static boolean isBlocked(LraTree tree) {
        boolean restored = tree.root().isActive() && tree.root().deadline() == Lra.NEVER;
        return restored
                || tree.participants().stream()
                        .anyMatch(participant -> participant.progress().attempts() >= Progress.BLOCKED_ATTEMPTS);
    }

    private static boolean hasFailed(LraTree tree) {
        return tree.lras().stream().map(Lra::status).anyMatch(LraStatus::hasFailed);
    }
}
