package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.Aborted;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Decision;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.ref.WeakReference;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Registers the counters of completed transactions and the gauges of the current state. Gauges are computed when
 * scraped, so a transaction costs only a counter increment.
 */
@Component
final class CoordinatorMeters implements AppliedListener {

    private final MeterRegistry registry;
    private final ReplicatedLog log;
    private final InstantSource clock;
    private final Counter committed;
    private final Map<AbortReason, Counter> aborted = new EnumMap<>(AbortReason.class);

    /** Caches the result for the gauges of one scrape. The reference is weak so that an old state can be collected. */
    private volatile Seen seen = new Seen(new WeakReference<>(null), new Owed(0, null));

    private record Seen(WeakReference<CoordinatorState> state, Owed owed) {}

    CoordinatorMeters(
            MeterRegistry registry, ReplicatedLog log, AppliedFeed feed, NodeVitals vitals, InstantSource clock) {
        this.registry = registry;
        this.log = log;
        this.clock = clock;
        committed = counter(Decision.COMMIT, "none");
        for (AbortReason reason : AbortReason.values()) {
            aborted.put(reason, counter(Decision.ABORT, reason.wireName()));
        }
        ofTheState();
        ofLocks();
        ofTheLog(vitals);
        ofDiskAndMemory(vitals);
        feed.subscribe(this);
    }

    private void ofTheState() {
        gauge(
                CoordinatorMetric.UNFINISHED,
                () -> log.applied().table().unfinished().size());
        gauge(CoordinatorMetric.OUTSTANDING, () -> log.applied().countOutstanding());
        gauge(CoordinatorMetric.HAZARDS, () -> owed().hazards());
        gauge(CoordinatorMetric.OLDEST_DECISION, () -> secondsSince(owed().oldestDecision()));
        gauge(
                CoordinatorMetric.UNREACHABLE,
                () -> log.applied().directory().outages().size());
        gauge(CoordinatorMetric.FEATURE_LEVEL, () -> log.applied().nodes().level());
    }

    private void ofLocks() {
        gauge(CoordinatorMetric.LOCKS_HELD, () -> log.applied().locks().locks().size());
        gauge(
                CoordinatorMetric.LOCKS_WAITING,
                () -> log.applied().locks().waiters().size());
        gauge(CoordinatorMetric.OLDEST_LOCK, () -> oldestLock(LockHolder.Transaction.class));
        gauge(CoordinatorMetric.OLDEST_TIMED_LOCK, () -> oldestLock(LockHolder.Timed.class));
    }

    private double oldestLock(Class<? extends LockHolder> kind) {
        return secondsSince(log.applied().locks().locks().stream()
                .filter(lock -> kind.isInstance(lock.holder()))
                .map(Lock::acquiredAt)
                .min(Comparator.naturalOrder())
                .orElse(null));
    }

    private void ofTheLog(NodeVitals vitals) {
        gauge(CoordinatorMetric.LOG_APPLIED_INDEX, () -> log.status().indices().applied());
        gauge(CoordinatorMetric.LOG_BEHIND, vitals::behind);
        gauge(CoordinatorMetric.LOG_LEADER, () -> log.status().ready() ? 1 : 0);
        gauge(CoordinatorMetric.LOG_LEADER_KNOWN, () -> log.status().leader() == null ? 0 : 1);
        gauge(CoordinatorMetric.FOLLOWER_LAG, () -> followerLag(log.status()));
    }

    private void ofDiskAndMemory(NodeVitals vitals) {
        gauge(CoordinatorMetric.DISK_FREE, () -> of(vitals.disk(), NodeVitals.Disk::freeBytes));
        gauge(CoordinatorMetric.DISK_FLOOR, () -> of(vitals.disk(), NodeVitals.Disk::floorBytes));
        gauge(CoordinatorMetric.HEAP_FREE, () -> of(vitals.heap(), NodeVitals.Heap::freeBytes));
        gauge(CoordinatorMetric.HEAP_FLOOR, () -> of(vitals.heap(), NodeVitals.Heap::floorBytes));
    }

    private static <T> double of(@Nullable T seen, ToDoubleFunction<T> bytes) {
        return seen == null ? -1 : bytes.applyAsDouble(seen);
    }

    private Owed owed() {
        CoordinatorState state = log.applied();
        Seen known = seen;
        if (!known.state().refersTo(state)) {
            known = new Seen(new WeakReference<>(state), Owed.in(state));
            seen = known;
        }
        return known.owed();
    }

    private double secondsSince(@Nullable LogTime decided) {
        return decided == null ? 0 : Math.max(0, clock.millis() - decided.millis()) / 1000.0;
    }

    /** Returns the slowest member's lag. Only the leader knows the other members' positions. */
    static long followerLag(LogStatus status) {
        long lag = 0;
        for (LogStatus.Member member : status.members()) {
            Long match = member.matchIndex();
            if (match != null) {
                lag = Math.max(lag, status.indices().last() - match);
            }
        }
        return lag;
    }

    private void gauge(CoordinatorMetric metric, Supplier<Number> value) {
        Gauge.builder(metric.getName(), value)
                .description(metric.description())
                .baseUnit(metric.getBaseUnit())
                .register(registry);
    }

    private Counter counter(Decision decision, String reason) {
        return Counter.builder(CoordinatorMetric.COMPLETED.getName())
                .description(CoordinatorMetric.COMPLETED.description())
                .tag(CoordinatorMetric.Tag.DECISION.asString(), decision.wireName())
                .tag(CoordinatorMetric.Tag.REASON.asString(), reason)
                .register(registry);
    }

    @Override
    public void applied(List<Effect> effects, CoordinatorState after) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                counterOf(completed).increment();
            }
        }
    }

    private Counter counterOf(Effect.Completed completed) {
        return switch (completed.transaction()) {
            case Committed done -> committed;
            case Aborted done -> Objects.requireNonNull(aborted.get(done.reason()));
        };
    }

    @Override
    public void leading(CoordinatorState state) {}

    @Override
    public void notLeading() {}
}
