package dev.concordat.participant.internal.adapter.micrometer;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters that the starter registers in a service. With several databases, the gauges describe the one that has the
 * fewest slots left. {@code docs/reference/metrics.md} is generated from this enum.
 */
public enum ParticipantMetric implements MeterDocumentation {
    SLOTS_USED(
            "concordat.prepared.slots.used",
            Meter.Type.GAUGE,
            "Prepared transactions on the database server, in all its databases and from all applications",
            null),
    SLOTS_MAX(
            "concordat.prepared.slots.max",
            Meter.Type.GAUGE,
            "Maximum number of prepared transactions on the database server (max_prepared_transactions)",
            null),
    OLDEST_PREPARED(
            "concordat.prepared.oldest.age",
            Meter.Type.GAUGE,
            "Age of the oldest prepared branch in this service's database; 0 if there is none",
            "seconds"),
    UNSIGNED_CALLS(
            "concordat.calls.unsigned",
            Meter.Type.COUNTER,
            "Calls without a signature that concordat.propagation.accept-unsigned has accepted",
            null),
    REFUSED_SIGNATURES(
            "concordat.signatures.refused",
            Meter.Type.COUNTER,
            "Calls that were refused because their signature was missing, wrong or expired",
            null),
    CONVERSATIONS_OPEN(
            "concordat.conversations.open",
            Meter.Type.GAUGE,
            "Conversations that hold or have reserved a connection of this instance",
            null),
    CONVERSATIONS_WAITING(
            "concordat.conversations.waiting",
            Meter.Type.GAUGE,
            "Requests that wait until their conversation may hold a connection",
            null),
    CONVERSATION_WAITS(
            "concordat.conversation.waits",
            Meter.Type.COUNTER,
            "Requests that found the limit of conversations reached, by outcome: admitted, failed or queue-full",
            null,
            "outcome"),
    CONVERSATION_WAIT_TIME(
            "concordat.conversation.wait.time",
            Meter.Type.COUNTER,
            "Total time that requests have waited at the limit of conversations",
            "seconds"),
    PURGE_OLDEST(
            "concordat.purge.oldest.age",
            Meter.Type.GAUGE,
            "Age of this service's oldest row that the purge has read; 0 if there is none, NaN if the table is not purged",
            "seconds",
            "table"),
    PURGE_OVERDUE(
            "concordat.purge.overdue",
            Meter.Type.GAUGE,
            "Rows of this service that the purge has found more than a day past their retention",
            null,
            "table"),
    TCC_OPEN(
            "concordat.tcc.open",
            Meter.Type.GAUGE,
            "TCC branches of this service that are neither confirmed nor cancelled",
            null),
    TCC_FAILING(
            "concordat.tcc.failing",
            Meter.Type.GAUGE,
            "Open TCC branches of this service whose confirm or cancel has failed",
            null),
    TCC_FAILURES(
            "concordat.tcc.handler.failures",
            Meter.Type.COUNTER,
            "Failed attempts to confirm or cancel a TCC branch",
            null,
            "name",
            "handler",
            "exception"),
    TRANSACTIONS(
            "concordat.global.transactions",
            Meter.Type.TIMER,
            "Global transactions that this service began or resumed, by name and by outcome: committed, aborted, suspended or unknown. Names after the first 100 count as other",
            "seconds",
            "name",
            "outcome"),
    ONE_PHASE_COMMITS(
            "concordat.commits.one.phase",
            Meter.Type.COUNTER,
            "One-phase commits, which no coordinator counts, by outcome: committed, aborted or unknown",
            null,
            "outcome"),
    SNAPSHOTS_OPEN("concordat.snapshots.open", Meter.Type.GAUGE, "Cuts whose snapshots this instance holds open", null),
    SNAPSHOT_READS(
            "concordat.snapshot.reads",
            Meter.Type.COUNTER,
            "Consistent reads that began in this service, by outcome: success, unavailable or failed",
            null,
            "outcome"),
    CONTEXTLESS_WORK(
            "concordat.contextless.work",
            Meter.Type.COUNTER,
            "Writes and calls of tasks without a transaction context: those that were rejected, and those that ran while a global transaction was open (messages of reactive Stream functions, and all work with concordat.threads.contextless-work=warn)",
            null),
    INCOMPLETE_COMMITS(
            "concordat.commits.incomplete",
            Meter.Type.COUNTER,
            "Committed transactions whose method returned before this participant had confirmed the commit",
            null,
            "participant");

    private final String meterName;
    private final Meter.Type type;
    private final String description;
    private final @Nullable String unit;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> tags;

    ParticipantMetric(String meterName, Meter.Type type, String description, @Nullable String unit, String... tags) {
        this.meterName = meterName;
        this.description = description;
        this.unit = unit;
        this.type = type;
        this.tags = List.of(tags);
    }

    @Override
    public String getName() {
        return meterName;
    }

    @Override
    public Meter.Type getType() {
        return type;
    }

    @Override
    public KeyName[] getKeyNames() {
        return tags.stream().<KeyName>map(tag -> () -> tag).toArray(KeyName[]::new);
    }

    @Override
    public @Nullable String getBaseUnit() {
        return unit;
    }

    public String description() {
        return description;
    }

    public void gauge(MeterRegistry registry, Supplier<Number> value, String... keysAndValues) {
        Gauge.builder(meterName, value)
                .description(description)
                .baseUnit(unit)
                .tags(keysAndValues)
                .register(registry);
    }

    /** Registers a counter that reads its value from the source. */
    public <T> void count(MeterRegistry registry, T source, ToDoubleFunction<T> value) {
        FunctionCounter.builder(meterName, source, value)
                .description(description)
                .register(registry);
    }

    public Counter counter(MeterRegistry registry, String... keysAndValues) {
        return Counter.builder(meterName)
                .description(description)
                .tags(keysAndValues)
                .register(registry);
    }

    public Timer timer(MeterRegistry registry, String... keysAndValues) {
        return Timer.builder(meterName)
                .description(description)
                .tags(keysAndValues)
                .register(registry);
    }
}
