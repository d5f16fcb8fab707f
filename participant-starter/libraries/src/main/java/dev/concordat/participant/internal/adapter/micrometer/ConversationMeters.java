package dev.concordat.participant.internal.adapter.micrometer;

import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Publishes the open and the waiting conversations, summed over all databases. */
public final class ConversationMeters implements MeterBinder {

    private final Supplier<List<HeldAdmission>> databases;

    public ConversationMeters(Supplier<List<HeldAdmission>> databases) {
        this.databases = databases;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        ParticipantMetric.CONVERSATIONS_OPEN.gauge(registry, () -> sum(HeldAdmission::size));
        ParticipantMetric.CONVERSATIONS_WAITING.gauge(registry, () -> sum(HeldAdmission::waiting));
        ParticipantMetric waits = ParticipantMetric.CONVERSATION_WAITS;
        count(registry, waits, database -> database.counters().admitted(), "outcome", "admitted");
        count(registry, waits, database -> database.counters().failed(), "outcome", "failed");
        count(registry, waits, database -> database.counters().rejected(), "outcome", "queue-full");
        count(
                registry,
                ParticipantMetric.CONVERSATION_WAIT_TIME,
                database -> database.counters().secondsWaited());
    }

    private void count(
            MeterRegistry registry, ParticipantMetric metric, ToDoubleFunction<HeldAdmission> value, String... tags) {
        FunctionCounter.builder(metric.getName(), this, meters -> meters.sum(value))
                .description(metric.description())
                .baseUnit(metric.getBaseUnit())
                .tags(tags)
                .register(registry);
    }

    private double sum(ToDoubleFunction<HeldAdmission> value) {
        return databases.get().stream().mapToDouble(value).sum();
    }
}
