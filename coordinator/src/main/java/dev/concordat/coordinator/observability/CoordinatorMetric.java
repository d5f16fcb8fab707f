package dev.concordat.coordinator.observability;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters of every coordinator node, in addition to those of Spring, Tomcat and the JVM. {@code metrics.md} is
 * generated from this enum.
 */
public enum CoordinatorMetric implements MeterDocumentation {
    COMPLETED(
            "concordat.transactions.completed",
            Meter.Type.COUNTER,
            "Transactions completed since this node started, as applied here"),
    UNFINISHED(
            "concordat.transactions.unfinished",
            Meter.Type.GAUGE,
            "Transactions begun or decided, and not completed, except for active sagas"),
    ACTIVE_SAGAS("concordat.sagas.active", Meter.Type.GAUGE, "Sagas that are begun and not decided"),
    SUSPENDED_SAGAS("concordat.sagas.suspended", Meter.Type.GAUGE, "Active sagas that wait to be resumed"),
    OLDEST_RUNNING_SAGA(
            "concordat.sagas.running.oldest.age",
            Meter.Type.GAUGE,
            "Seconds since the longest-running saga was begun or resumed; 0 if all are suspended",
            "seconds"),
    COMPENSATING_SAGAS("concordat.sagas.compensating", Meter.Type.GAUGE, "Sagas with a step that is not cancelled yet"),
    BLOCKED_SAGAS(
            "concordat.sagas.blocked",
            Meter.Type.GAUGE,
            "Compensating sagas whose current cancel or rollback has failed or waits for an operator"),
    OUTSTANDING("concordat.deliveries.outstanding", Meter.Type.GAUGE, "Branches that have not acknowledged a decision"),
    OLDEST_DECISION(
            "concordat.deliveries.oldest.age",
            Meter.Type.GAUGE,
            "Seconds since the oldest decision that some branch has not acknowledged; 0 if there is none",
            "seconds"),
    DEADLOCKS("concordat.deadlocks", Meter.Type.COUNTER, "Deadlocks that this node has broken as the leader"),
    SILENT_ABORTS(
            "concordat.aborts.silent.initiator",
            Meter.Type.COUNTER,
            "Transactions that this node has aborted as the leader because their initiator sent no heartbeat"),
    HAZARDS("concordat.branches.hazard", Meter.Type.GAUGE, "Branches that wait for an operator"),
    UNDECIDED(
            "concordat.branches.undecided",
            Meter.Type.GAUGE,
            "Open or prepared branches that participants inquire about at this node while their transaction has no decision"),
    OLDEST_UNDECIDED(
            "concordat.branches.undecided.oldest.age",
            Meter.Type.GAUGE,
            "Seconds since the oldest transaction with such a branch began; 0 if there is none",
            "seconds"),
    UNLISTED(
            "concordat.branches.unlisted",
            Meter.Type.COUNTER,
            "Inquiries at this node by branches that their committed transaction does not list"),
    UNREACHABLE(
            "concordat.participants.unreachable",
            Meter.Type.GAUGE,
            "Unreachable participants, whose circuit is open; GET /v1/participants lists them"),
    LOCKS_HELD("concordat.locks.held", Meter.Type.GAUGE, "Transaction locks and timed locks that are held"),
    LOCKS_WAITING("concordat.locks.waiting", Meter.Type.GAUGE, "Requests that wait for locks"),
    OLDEST_LOCK(
            "concordat.locks.oldest.age",
            Meter.Type.GAUGE,
            "Seconds since the oldest transaction lock was acquired; 0 if there is none. An active saga's lock counts only while a request waits for it",
            "seconds"),
    OLDEST_TIMED_LOCK(
            "concordat.locks.timed.oldest.age",
            Meter.Type.GAUGE,
            "Seconds since the oldest timed lock was acquired; 0 if there is none",
            "seconds"),
    CUTS_SERVED("concordat.cuts.served", Meter.Type.COUNTER, "Requests at this node that received a cut"),
    CUTS_FAILED("concordat.cuts.failed", Meter.Type.COUNTER, "Requests for a cut or a gate that failed at this node"),
    CUTS_OPEN(
            "concordat.cuts.open",
            Meter.Type.GAUGE,
            "Cuts that this node took as the leader and that still have readers"),
    CUT_PAUSE("concordat.cuts.pause", Meter.Type.TIMER, "Time for which a cut held back commits on this leader"),
    ACTIVE_LRAS("concordat.lras.active", Meter.Type.GAUGE, "Top-level LRAs that are neither closed nor cancelled"),
    RECOVERING_LRAS("concordat.lras.recovering", Meter.Type.GAUGE, "Top-level LRAs with a pending callback"),
    BLOCKED_LRAS(
            "concordat.lras.blocked",
            Meter.Type.GAUGE,
            "Top-level LRAs with a callback that is unfinished after ten attempts, or still active after a restore"),
    FAILED_LRAS(
            "concordat.lras.failed", Meter.Type.GAUGE, "Top-level LRAs with a failure, until an operator deletes them"),
    LOG_APPEND("concordat.log.append", Meter.Type.TIMER, "Time from proposing an entry to applying it on this node"),
    LOG_APPLIED_INDEX("concordat.log.applied.index", Meter.Type.GAUGE, "Last entry applied on this node"),
    LOG_BEHIND(
            "concordat.log.behind", Meter.Type.GAUGE, "Entries committed by the cluster and not applied on this node"),
    LOG_LEADER("concordat.log.leader", Meter.Type.GAUGE, "1 while this node is the leader and can decide, else 0"),
    LOG_LEADER_KNOWN("concordat.log.leader.known", Meter.Type.GAUGE, "1 while this node knows the leader, else 0"),
    FOLLOWER_LAG(
            "concordat.log.follower.lag",
            Meter.Type.GAUGE,
            "Entries of this leader's log that the slowest other member does not have; 0 on the others"),
    FEATURE_LEVEL(
            "concordat.feature.level",
            Meter.Type.GAUGE,
            "Feature level in force in the cluster, as applied on this node"),
    CLOCK_SKEW(
            "concordat.clock.skew.seconds",
            Meter.Type.GAUGE,
            "How far this node's system clock is ahead of the majority's time; negative if it is behind"),
    LOG_TIME_AHEAD(
            "concordat.log.time.ahead.seconds",
            Meter.Type.GAUGE,
            "How far log time is ahead of the majority's time; zero if it is not"),
    DISK_FREE("concordat.disk.free", Meter.Type.GAUGE, "Bytes free for this node's log; -1 before the first check"),
    DISK_FLOOR(
            "concordat.disk.floor",
            Meter.Type.GAUGE,
            "Free bytes below which this node, as leader, rejects new transactions"
                    + " (concordat.disk.min-free); -1 before the first check"),
    HEAP_FREE(
            "concordat.heap.free",
            Meter.Type.GAUGE,
            "Bytes free in the old generation of the heap, garbage counted as used; -1 before the" + " first check"),
    HEAP_FLOOR(
            "concordat.heap.floor",
            Meter.Type.GAUGE,
            "Free bytes in the old generation below which this node, as leader, rejects new"
                    + " transactions; -1 before the first check");

    /** The tags of the meters. */
    public enum Tag implements KeyName {
        /** {@code commit} or {@code abort}. */
        DECISION,
        /** The abort reason, or {@code none}. */
        REASON,
        /** {@code applied} or {@code failed}. */
        RESULT;

        @Override
        public String asString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final String meterName;
    private final Meter.Type type;
    private final String description;
    private final @Nullable String unit;

    CoordinatorMetric(String meterName, Meter.Type type, String description) {
        this(meterName, type, description, null);
    }

    CoordinatorMetric(String meterName, Meter.Type type, String description, @Nullable String unit) {
        this.meterName = meterName;
        this.type = type;
        this.description = description;
        this.unit = unit;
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
    public @Nullable String getBaseUnit() {
        return unit;
    }

    @Override
    public KeyName[] getKeyNames() {
        if (this == COMPLETED) {
            return new KeyName[] {Tag.DECISION, Tag.REASON};
        }
        return this == LOG_APPEND ? new KeyName[] {Tag.RESULT} : EMPTY;
    }

    public String description() {
        return description;
    }

    public void gauge(MeterRegistry registry, Supplier<Number> value) {
        Gauge.builder(meterName, value).description(description).baseUnit(unit).register(registry);
    }

    /** Registers a counter that reads its value from {@code source}, which must stay reachable. */
    public <T> void counter(MeterRegistry registry, T source, ToDoubleFunction<T> value) {
        FunctionCounter.builder(meterName, source, value)
                .description(description)
                .register(registry);
    }

    public Counter counter(MeterRegistry registry, String... tags) {
        return Counter.builder(meterName).description(description).tags(tags).register(registry);
    }
}
