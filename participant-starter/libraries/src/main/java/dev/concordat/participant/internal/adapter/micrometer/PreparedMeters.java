package dev.concordat.participant.internal.adapter.micrometer;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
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

    private final Supplier<List<DatabaseChecker>> checkers;

    public PreparedMeters(Supplier<List<DatabaseChecker>> checkers) {
        this.checkers = checkers;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        ParticipantMetric.SLOTS_USED.gauge(registry, () -> valueOfFullestDatabase(PreparedMeters::used));
        ParticipantMetric.SLOTS_MAX.gauge(registry, () -> valueOfFullestDatabase(DatabaseStatus::slots));
        ParticipantMetric.OLDEST_PREPARED.gauge(registry, () -> valueOfFullestDatabase(DatabaseStatus::oldestSeconds));
    }

    private static int used(DatabaseStatus databaseStatus) {
        return databaseStatus.prepared().size();
    }

    /** Returns the value for the database with the fewest free slots, or NaN until a database has been checked. */
    private double valueOfFullestDatabase(ToDoubleFunction<DatabaseStatus> value) {
        return checkers.get().stream()
                .map(DatabaseChecker::lastStatus)
                .filter(Objects::nonNull)
                .min(Comparator.comparingInt(databaseStatus -> databaseStatus.slots() - used(databaseStatus)))
                .map(databaseStatus -> value.applyAsDouble(databaseStatus))
                .orElse(Double.NaN);
    }
}
