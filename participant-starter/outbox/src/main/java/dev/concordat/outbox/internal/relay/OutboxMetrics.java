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
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<OutboxStores> stores;
    private final Supplier<Relays> relays;
    private @Nullable List<OutboxStore.Backlog> backlogs;
    private long measuredAt = System.nanoTime() - FRESH_NANOS;

    /** Creates the meters. The suppliers break the cycle through the DataSource, whose pool has meters too. */
    public OutboxMetrics(Supplier<OutboxStores> stores, Supplier<Relays> relays) {
        this.stores = stores;
        this.relays = relays;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("concordat.outbox.backlog", () -> measure(OutboxStore.Backlog::messages, Double::sum))
                .description("Committed messages that have not been published")
                .register(registry);
        Gauge.builder("concordat.outbox.backlog.age", () -> measure(OutboxStore.Backlog::oldestSeconds, Math::max))
                .description("Time since the oldest committed and unpublished message was stored")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder("concordat.outbox.failing", () -> measure(OutboxStore.Backlog::failing, Double::sum))
                .description("Messages whose last attempt failed, each of which holds up its key")
                .register(registry);
        FunctionCounter.builder("concordat.outbox.published", this, self ->
                        (double) self.relays.get().published())
                .description("Messages that this instance has published")
                .register(registry);
    }

    /** Returns NaN while a database is unreachable. */
    private synchronized double measure(ToDoubleFunction<OutboxStore.Backlog> figure, DoubleBinaryOperator combine) {
        if (System.nanoTime() - measuredAt >= FRESH_NANOS) {
            try {
                backlogs = relays.get().isRunning()
                        ? stores.get().all().stream().map(OutboxStore::backlog).toList()
                        : null;
            } catch (RuntimeException e) {
                LOG.debug("Could not measure the outbox", e);
                backlogs = null;
            }
            measuredAt = System.nanoTime();
        }
        return backlogs == null
                ? Double.NaN
                : backlogs.stream().mapToDouble(figure).reduce(0, combine);
    }
}
