package dev.concordat.participant.internal.adapter.micrometer;

import dev.concordat.participant.internal.feature.tcc.TccRuntime;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Publishes the open TCC branches of the last scan, and the failures of handlers. A scrape queries no database. */
public final class TccMeters implements MeterBinder {

    private final TccRuntime runtime;

    public TccMeters(TccRuntime runtime) {
        this.runtime = runtime;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        if (!runtime.hasMethods()) {
            return;
        }
        ParticipantMetric.TCC_OPEN.gauge(registry, () -> runtime.countOpen(openRecord -> true));
        ParticipantMetric.TCC_FAILING.gauge(registry, () -> runtime.countOpen(TccStore.OpenRecord::failing));
        runtime.onFailure((name, handler, failure) -> ParticipantMetric.TCC_FAILURES
                .counter(
                        registry,
                        "name",
                        name,
                        "handler",
                        handler,
                        "exception",
                        failure.getClass().getSimpleName())
                .increment());
    }
}
