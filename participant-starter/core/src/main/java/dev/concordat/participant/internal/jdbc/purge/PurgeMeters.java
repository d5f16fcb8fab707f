package dev.concordat.participant.internal.jdbc.purge;

import dev.concordat.participant.internal.recovery.ParticipantMetric;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Publishes the largest backlog of each table, or NaN if no purge has read it. A scrape queries no database. */
public record PurgeMeters(Supplier<List<PurgeSource>> sources) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
        for (String table : List.of("concordat_fence", "concordat_tcc", "concordat_idempotency")) {
            gauge(
                    registry,
                    ParticipantMetric.PURGE_OLDEST,
                    table,
                    backlog -> backlog.oldest().toMillis() / 1000.0);
            gauge(registry, ParticipantMetric.PURGE_OVERDUE, table, backlog -> (double) backlog.overdue());
        }
    }

    private void gauge(
            MeterRegistry registry, ParticipantMetric metric, String table, ToDoubleFunction<Purge.Backlog> value) {
        Gauge.builder(metric.getName(), () -> sources.get().stream()
                        .flatMap(source -> source.purges().stream())
                        .filter(purge -> purge.name().equals(table))
                        .map(purge -> purge.backlog())
                        .filter(Objects::nonNull)
                        .mapToDouble(value)
                        .max()
                        .orElse(Double.NaN))
                .tag("table", table)
                .description(metric.description())
                .baseUnit(metric.getBaseUnit())
                .register(registry);
    }
}
