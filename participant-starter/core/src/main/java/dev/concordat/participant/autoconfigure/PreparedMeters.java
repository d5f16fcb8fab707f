package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.recovery.DatabaseChecker;
import dev.concordat.participant.internal.recovery.ParticipantMetric;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Shows what the doctors saw last: a scrape asks no database, and does not wait for one that is gone. */
final class PreparedMeters implements MeterBinder {

    private final Supplier<List<DatabaseChecker>> doctors;

    PreparedMeters(Supplier<List<DatabaseChecker>> doctors) {
        this.doctors = doctors;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, ParticipantMetric.SLOTS_USED, PreparedMeters::used);
        gauge(registry, ParticipantMetric.SLOTS_MAX, DatabaseChecker.Vitals::slots);
        gauge(registry, ParticipantMetric.OLDEST_PREPARED, DatabaseChecker.Vitals::oldestSeconds);
    }

    private void gauge(
            MeterRegistry registry, ParticipantMetric metric, ToDoubleFunction<DatabaseChecker.Vitals> value) {
        Gauge.builder(metric.getName(), () -> ofTheTightest(value))
                .description(metric.description())
                .baseUnit(metric.getBaseUnit())
                .register(registry);
    }

    private static int used(DatabaseChecker.Vitals vitals) {
        return vitals.prepared().size();
    }

    /** Not a number until a database has been looked at. */
    private double ofTheTightest(ToDoubleFunction<DatabaseChecker.Vitals> value) {
        return doctors.get().stream()
                .map(DatabaseChecker::last)
                .filter(Objects::nonNull)
                .min(Comparator.comparingInt(vitals -> vitals.slots() - used(vitals)))
                .map(vitals -> value.applyAsDouble(vitals))
                .orElse(Double.NaN);
    }
}
