package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.jdbc.dialect.Vitals;
import dev.concordat.participant.internal.recovery.ParticipantMetric;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Publishes the results of the last database checks as gauges. A scrape therefore queries no database, and does not
 * block on an unreachable one.
 */
public final class PreparedMeters implements MeterBinder {

    private final Supplier<List<DatabaseChecker>> doctors;

    public PreparedMeters(Supplier<List<DatabaseChecker>> doctors) {
        this.doctors = doctors;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, ParticipantMetric.SLOTS_USED, PreparedMeters::used);
        gauge(registry, ParticipantMetric.SLOTS_MAX, Vitals::slots);
        gauge(registry, ParticipantMetric.OLDEST_PREPARED, Vitals::oldestSeconds);
    }

    private void gauge(MeterRegistry registry, ParticipantMetric metric, ToDoubleFunction<Vitals> value) {
        Gauge.builder(metric.getName(), () -> ofTheTightest(value))
                .description(metric.description())
                .baseUnit(metric.getBaseUnit())
                .register(registry);
    }

    private static int used(Vitals vitals) {
        return vitals.prepared().size();
    }

    /** Returns the value for the database with the fewest free slots, or NaN until a database has been checked. */
    private double ofTheTightest(ToDoubleFunction<Vitals> value) {
        return doctors.get().stream()
                .map(DatabaseChecker::last)
                .filter(Objects::nonNull)
                .min(Comparator.comparingInt(vitals -> vitals.slots() - used(vitals)))
                .map(vitals -> value.applyAsDouble(vitals))
                .orElse(Double.NaN);
    }
}
