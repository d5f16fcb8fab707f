package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.observability.CoordinatorMetric.Tag;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.Aborted;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.TransactionTable;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Decision;
import io.micrometer.core.instrument.Counter;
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
    private volatile CachedSummary cache =
            new CachedSummary(new WeakReference<>(null), new OutstandingDeliveries(0, null, 0, 0));

    private record CachedSummary(WeakReference<CoordinatorState> state, OutstandingDeliveries outstanding) {}

    CoordinatorMeters(
            MeterRegistry registry, ReplicatedLog log, AppliedFeed feed, NodeVitals vitals, InstantSource clock) {
        this.registry = registry;
        this.log = log;
        this.clock = clock;
        committed = counter(Decision.COMMIT, "none");
        for (AbortReason reason : AbortReason.values()) {
            aborted.put(reason, counter(Decision.ABORT, reason.wireName()));
        }
        registerStateGauges();
        registerLockGauges();
        registerLogGauges(vitals);
        registerResourceGauges(vitals);
        feed.subscribe(this);
    }

    private void registerStateGauges() {
        gauge(
                CoordinatorMetric.UNFINISHED,
                () -> log.applied().table().unfinished().size());
        gauge(CoordinatorMetric.OUTSTANDING, () -> log.applied().countOutstanding());
        gauge(CoordinatorMetric.HAZARDS, () -> outstanding().hazards());
        gauge(CoordinatorMetric.ACTIVE_SAGAS, () -> log.applied().table().activeSagas());
        gauge(CoordinatorMetric.SUSPENDED_SAGAS, this::suspendedSagas);
        gauge(CoordinatorMetric.OLDEST_RUNNING_SAGA, this::oldestRunningSaga);
        gauge(CoordinatorMetric.COMPENSATING_SAGAS, () -> outstanding().compensating());
        gauge(CoordinatorMetric.BLOCKED_SAGAS, () -> outstanding().blocked());
        gauge(
                CoordinatorMetric.OLDEST_DECISION,
                () -> secondsSince(outstanding().oldestDecision()));
        gauge(
                CoordinatorMetric.UNREACHABLE,
                () -> log.applied().directory().outages().size());
        gauge(CoordinatorMetric.FEATURE_LEVEL, () -> log.applied().nodes().level());
        gauge(
                CoordinatorMetric.LOG_TIME_AHEAD,
                () -> Math.max(0, log.applied().now().millis() - clock.millis()) / 1000.0);
    }

    private int suspendedSagas() {
        TransactionTable table = log.applied().table();
        return table.activeSagas() - table.runningSagas().size();
    }

    private double oldestRunningSaga() {
        return secondsSince(log.applied().table().longestRunningSagas(1).stream()
                .map(saga -> saga.turn().since())
                .findFirst()
                .orElse(null));
    }

    private void registerLockGauges() {
        gauge(CoordinatorMetric.LOCKS_HELD, () -> log.applied().locks().locks().size());
        gauge(
                CoordinatorMetric.LOCKS_WAITING,
                () -> log.applied().locks().waiters().size());
        gauge(CoordinatorMetric.OLDEST_LOCK, () -> oldestLock(LockHolder.Transaction.class));
        gauge(CoordinatorMetric.OLDEST_TIMED_LOCK, () -> oldestLock(LockHolder.Timed.class));
    }

    private double oldestLock(Class<? extends LockHolder> kind) {
        CoordinatorState state = log.applied();
        return secondsSince(state.locks().locks().stream()
                .filter(lock -> kind.isInstance(lock.holder()) && !isUncontendedSagaLock(state, lock))
                .map(Lock::acquiredAt)
                .min(Comparator.naturalOrder())
                .orElse(null));
    }

    /** An active saga may hold a lock for days by design, which needs an alert only if a request waits for it. */
    private static boolean isUncontendedSagaLock(CoordinatorState state, Lock lock) {
        return lock.holder() instanceof LockHolder.Transaction holder
                && state.table().find(holder.id()) instanceof Active active
                && active.isSaga()
                && state.locks().waitersFor(lock.name()).isEmpty();
    }

    private void registerLogGauges(NodeVitals vitals) {
        gauge(CoordinatorMetric.LOG_APPLIED_INDEX, () -> log.status().indices().applied());
        gauge(CoordinatorMetric.LOG_BEHIND, vitals::applyLag);
        gauge(CoordinatorMetric.LOG_LEADER, () -> log.status().ready() ? 1 : 0);
        gauge(CoordinatorMetric.LOG_LEADER_KNOWN, () -> log.status().leader() == null ? 0 : 1);
        gauge(CoordinatorMetric.FOLLOWER_LAG, () -> followerLag(log.status()));
    }

    private void registerResourceGauges(NodeVitals vitals) {
        gauge(CoordinatorMetric.DISK_FREE, () -> bytesOrUnknown(vitals.disk(), NodeVitals.Disk::freeBytes));
        gauge(CoordinatorMetric.DISK_FLOOR, () -> bytesOrUnknown(vitals.disk(), NodeVitals.Disk::thresholdBytes));
        gauge(CoordinatorMetric.HEAP_FREE, () -> bytesOrUnknown(vitals.heap(), NodeVitals.Heap::freeBytes));
        gauge(CoordinatorMetric.HEAP_FLOOR, () -> bytesOrUnknown(vitals.heap(), NodeVitals.Heap::thresholdBytes));
    }

    private static <T> double bytesOrUnknown(@Nullable T measurement, ToDoubleFunction<T> bytes) {
        return measurement == null ? -1 : bytes.applyAsDouble(measurement);
    }

    private OutstandingDeliveries outstanding() {
        CoordinatorState state = log.applied();
        CachedSummary cached = cache;
        if (!cached.state().refersTo(state)) {
            cached = new CachedSummary(new WeakReference<>(state), OutstandingDeliveries.of(state));
            cache = cached;
        }
        return cached.outstanding();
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
        metric.gauge(registry, value);
    }

    private Counter counter(Decision decision, String reason) {
        return CoordinatorMetric.COMPLETED.counter(
                registry, Tag.DECISION.asString(), decision.wireName(), Tag.REASON.asString(), reason);
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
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
}
