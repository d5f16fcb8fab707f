package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.recovery.ParticipantMetric;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.Predicate;

/** Publishes the open TCC branches of the last scan, and the failures of handlers. A scrape queries no database. */
public record TccMeters(TccRuntime runtime) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
        if (!runtime.hasMethods()) {
            return;
        }
        gauge(registry, ParticipantMetric.TCC_OPEN, openRecord -> true);
        gauge(registry, ParticipantMetric.TCC_FAILING, TccStore.OpenRecord::failing);
        runtime.onFailure((name, handler, failure) -> Counter.builder(ParticipantMetric.TCC_FAILURES.getName())
                .description(ParticipantMetric.TCC_FAILURES.description())
                .tags(
                        "name",
                        name,
                        "handler",
                        handler,
                        "exception",
                        failure.getClass().getSimpleName())
                .register(registry)
                .increment());
    }

    private void gauge(MeterRegistry registry, ParticipantMetric metric, Predicate<TccStore.OpenRecord> filter) {
        Gauge.builder(metric.getName(), () -> runtime.countOpen(filter))
                .description(metric.description())
                .register(registry);
    }
}
