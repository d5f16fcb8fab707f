package dev.concordat.participant.internal.adapter.micrometer;

import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.jdbc.purge.PurgeSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Publishes the largest backlog of each table, or NaN if no purge has read it. A scrape queries no database. */
public final class PurgeMeters implements MeterBinder {

    private final Supplier<List<PurgeSource>> sources;

    public PurgeMeters(Supplier<List<PurgeSource>> sources) {
        this.sources = sources;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (String table : List.of("concordat_fence", "concordat_tcc", "concordat_idempotency")) {
            ParticipantMetric.PURGE_OLDEST.gauge(
                    registry, () -> largest(table, backlog -> backlog.oldest().toMillis() / 1000.0), "table", table);
            ParticipantMetric.PURGE_OVERDUE.gauge(
                    registry, () -> largest(table, backlog -> (double) backlog.overdue()), "table", table);
        }
    }

    private double largest(String table, ToDoubleFunction<Purge.Backlog> value) {
        return sources.get().stream()
                .flatMap(source -> source.purges().stream())
                .filter(purge -> purge.name().equals(table))
                .map(purge -> purge.backlog())
                .filter(Objects::nonNull)
                .mapToDouble(value)
                .max()
                .orElse(Double.NaN);
    }
}
