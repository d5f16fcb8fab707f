package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.protocol.ParticipantName;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds one circuit breaker per target, shared by deliveries and voting rounds. A breaker tracks only reachability, so
 * any response counts as a success. Time comes from the given clock, so no state changes between calls. Thread-safe.
 */
final class CircuitBreakers {

    /**
     * The maximum number of targets tracked. The least recently used is evicted, and its circuit then counts as closed.
     */
    static final int MAX_TARGETS = 10_000;

    /** A target that is unused for this long is evicted too. */
    static final Duration IDLE_EVICTION = Duration.ofDays(1);

    private static final double WAIT_GROWTH = 1.5;

    private final CircuitBreakerConfig config;
    private final InstantSource clock;

    /** In access order, least recently used first. */
    private final Map<CallTarget, BreakerEntry> breakers = new LinkedHashMap<>(16, 0.75f, true);

    private record BreakerEntry(CircuitBreaker breaker, AtomicLong usedAtMillis) {}

    CircuitBreakers(CircuitSettings settings, InstantSource clock) {
        this.clock = clock;
        this.config = CircuitBreakerConfig.custom()
                .slidingWindowSize(settings.window())
                .minimumNumberOfCalls(settings.minimumCalls())
                .failureRateThreshold(settings.failurePercent())
                .permittedNumberOfCallsInHalfOpenState(1)
                .waitIntervalFunctionInOpenState(
                        IntervalFunction.ofExponentialBackoff(settings.firstWait(), WAIT_GROWTH, settings.maxWait()))
                .clock(clock.withZone(ZoneOffset.UTC))
                .currentTimestampFunction(java.time.Clock::millis, TimeUnit.MILLISECONDS)
                .build();
    }

    /** Whether a call may be made; if so, exactly one of the four methods below must follow. */
    boolean tryAcquire(CallTarget callTarget) {
        return breaker(callTarget).tryAcquirePermission();
    }

    void release(CallTarget callTarget) {
        breaker(callTarget).releasePermission();
    }

    void recordSuccess(CallTarget callTarget) {
        breaker(callTarget).onSuccess(0, TimeUnit.MILLISECONDS);
    }

    void recordFailure(CallTarget callTarget) {
        breaker(callTarget).onError(0, TimeUnit.MILLISECONDS, new NotReachedException());
    }

    /** Records the result of a delivery. */
    void recordResult(CallTarget callTarget, CallResult result) {
        switch (result) {
            case CallResult.Responded responded -> recordSuccess(callTarget);
            case CallResult.Unusable unusable -> recordSuccess(callTarget);
            case CallResult.NoResponse noResponse -> recordFailure(callTarget);
            case CallResult.NotReached notReached -> recordFailure(callTarget);
            case CallResult.NotCalled notCalled -> release(callTarget);
        }
    }

    /** Allows an immediate probe if the circuit is open. */
    void allowProbe(CallTarget callTarget) {
        CircuitBreaker breaker = breaker(callTarget);
        if (breaker.getState() == CircuitBreaker.State.OPEN) {
            breaker.transitionToHalfOpenState();
        }
    }

    /** Closes the circuit, and forgets the results of earlier calls. */
    void reset(CallTarget callTarget) {
        CircuitBreaker existing = find(callTarget);
        if (existing != null) {
            existing.reset();
        }
    }

    CircuitState stateOf(CallTarget callTarget) {
        CircuitBreaker existing = find(callTarget);
        if (existing == null) {
            return CircuitState.CLOSED;
        }
        return switch (existing.getState()) {
            case OPEN, FORCED_OPEN -> CircuitState.OPEN;
            case HALF_OPEN -> CircuitState.HALF_OPEN;
            case CLOSED, DISABLED, METRICS_ONLY -> CircuitState.CLOSED;
        };
    }

    /** Returns the circuit of the participant's instances. Branches' own callback addresses do not count. */
    CircuitState stateOf(ParticipantName participant) {
        return stateOf(new CallTarget(participant, null));
    }

    private @Nullable CircuitBreaker find(CallTarget callTarget) {
        synchronized (breakers) {
            BreakerEntry existing = breakers.get(callTarget);
            return existing == null ? null : existing.breaker();
        }
    }

    private CircuitBreaker breaker(CallTarget callTarget) {
        synchronized (breakers) {
            long now = clock.millis();
            BreakerEntry existing = breakers.get(callTarget);
            if (existing != null) {
                existing.usedAtMillis().set(now);
                return existing.breaker();
            }
            evict(now);
            CircuitBreaker created = CircuitBreaker.of(callTarget.participant().value(), config);
            breakers.put(callTarget, new BreakerEntry(created, new AtomicLong(now)));
            return created;
        }
    }

    private void evict(long now) {
        breakers.values().removeIf(existing -> now - existing.usedAtMillis().get() >= IDLE_EVICTION.toMillis());
        if (breakers.size() >= MAX_TARGETS) {
            breakers.remove(breakers.keySet().iterator().next());
        }
    }

    /** A placeholder for the cause of a failed call. The breaker requires a throwable but does not inspect it. */
    private static final class NotReachedException extends RuntimeException {

        NotReachedException() {
            super("not reached", null, false, false);
        }
    }
}
