package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.Circuit;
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
final class Circuits {

    /**
     * The maximum number of targets tracked. The least recently used is evicted, and its circuit then counts as closed.
     */
    static final int MAX_TARGETS = 10_000;

    /** A target that is unused for this long is evicted too. */
    static final Duration KEPT = Duration.ofDays(1);

    private static final double WAIT_GROWTH = 1.5;

    private final CircuitBreakerConfig config;
    private final InstantSource clock;

    /** In access order, least recently used first. */
    private final Map<Target, Known> breakers = new LinkedHashMap<>(16, 0.75f, true);

    private record Known(CircuitBreaker breaker, AtomicLong usedAtMillis) {}

    Circuits(CircuitSettings settings, InstantSource clock) {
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
    boolean tryAcquire(Target target) {
        return breaker(target).tryAcquirePermission();
    }

    void release(Target target) {
        breaker(target).releasePermission();
    }

    void reached(Target target) {
        breaker(target).onSuccess(0, TimeUnit.MILLISECONDS);
    }

    void notReached(Target target) {
        breaker(target).onError(0, TimeUnit.MILLISECONDS, new Unreached());
    }

    /** Records the result of a delivery. */
    void delivered(Target target, CallResult result) {
        switch (result) {
            case CallResult.Answered answered -> reached(target);
            case CallResult.Unusable unusable -> reached(target);
            case CallResult.NoAnswer silence -> notReached(target);
            case CallResult.NotReached unreached -> notReached(target);
            case CallResult.NotCalled here -> release(target);
        }
    }

    /** Allows an immediate probe if the circuit is open. */
    void lookAgain(Target target) {
        CircuitBreaker breaker = breaker(target);
        if (breaker.getState() == CircuitBreaker.State.OPEN) {
            breaker.transitionToHalfOpenState();
        }
    }

    Circuit of(Target target) {
        CircuitBreaker known = known(target);
        if (known == null) {
            return Circuit.CLOSED;
        }
        return switch (known.getState()) {
            case OPEN, FORCED_OPEN -> Circuit.OPEN;
            case HALF_OPEN -> Circuit.HALF_OPEN;
            case CLOSED, DISABLED, METRICS_ONLY -> Circuit.CLOSED;
        };
    }

    /** Returns the circuit of the participant's instances. Branches' own callback addresses do not count. */
    Circuit of(ParticipantName participant) {
        return of(new Target(participant, null));
    }

    private @Nullable CircuitBreaker known(Target target) {
        synchronized (breakers) {
            Known known = breakers.get(target);
            return known == null ? null : known.breaker();
        }
    }

    private CircuitBreaker breaker(Target target) {
        synchronized (breakers) {
            long now = clock.millis();
            Known known = breakers.get(target);
            if (known != null) {
                known.usedAtMillis().set(now);
                return known.breaker();
            }
            forget(now);
            CircuitBreaker fresh = CircuitBreaker.of(target.participant().value(), config);
            breakers.put(target, new Known(fresh, new AtomicLong(now)));
            return fresh;
        }
    }

    private void forget(long now) {
        breakers.values().removeIf(known -> now - known.usedAtMillis().get() >= KEPT.toMillis());
        if (breakers.size() >= MAX_TARGETS) {
            breakers.remove(breakers.keySet().iterator().next());
        }
    }

    /** A placeholder for the cause of a failed call. The breaker requires a throwable but does not inspect it. */
    private static final class Unreached extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Unreached() {
            super("not reached", null, false, false);
        }
    }
}
