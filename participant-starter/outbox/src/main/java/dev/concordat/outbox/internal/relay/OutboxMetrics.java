package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.outbox.internal.store.OutboxStores;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The meters of the outbox. The backlog is measured when a gauge is read, at most once a second. Thread-safe. */
public final class OutboxMetrics implements MeterBinder {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxMetrics.class);
    private static final long CACHE_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<OutboxStores> stores;
    private final Supplier<Relays> relays;
    private @Nullable List<Reading> readings;
    private long measuredAt = System.nanoTime() - CACHE_TTL_NANOS;

    private record Reading(OutboxStore.Backlog committed, OutboxStore.Backlog held) {}

    /** Creates the meters. The suppliers break the cycle through the DataSource, whose pool has meters too. */
    public OutboxMetrics(Supplier<OutboxStores> stores, Supplier<Relays> relays) {
        this.stores = stores;
        this.relays = relays;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        count("concordat.outbox.backlog", reading -> reading.committed().messages())
                .description("Committed messages that have not been published")
                .register(registry);
        age("concordat.outbox.backlog.age", reading -> reading.committed().oldestSeconds())
                .description("Time since the oldest committed and unpublished message was stored")
                .register(registry);
        count("concordat.outbox.failing", reading -> reading.committed().failing())
                .description("Messages whose last attempt failed, each of which holds up its key")
                .register(registry);
        count("concordat.outbox.held", reading -> reading.held().messages())
                .description("Held messages, which wait for the outcome of their transaction")
                .register(registry);
        age("concordat.outbox.held.age", reading -> reading.held().oldestSeconds())
                .description("Time since the oldest held message was stored")
                .register(registry);
        FunctionCounter.builder("concordat.outbox.published", this, self ->
                        (double) self.relays.get().published())
                .description("Messages that this instance has published")
                .register(registry);
    }

    private Gauge.Builder<?> count(String name, ToDoubleFunction<Reading> metric) {
        return Gauge.builder(name, () -> measure(metric, Double::sum));
    }

    private Gauge.Builder<?> age(String name, ToDoubleFunction<Reading> metric) {
        return Gauge.builder(name, () -> measure(metric, Math::max)).baseUnit("seconds");
    }

    /** Returns NaN while a database is unreachable. */
    private synchronized double measure(ToDoubleFunction<Reading> metric, DoubleBinaryOperator combine) {
        if (System.nanoTime() - measuredAt >= CACHE_TTL_NANOS) {
            try {
                readings = relays.get().isRunning()
                        ? stores.get().inUse().stream()
                                .map(store -> new Reading(store.backlog(), store.heldBacklog()))
                                .toList()
                        : null;
            } catch (RuntimeException e) {
                LOG.debug("Could not measure the outbox", e);
                readings = null;
            }
            measuredAt = System.nanoTime();
        }
        return readings == null
                ? Double.NaN
                : readings.stream().mapToDouble(metric).reduce(0, combine);
    }
}
