package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryPlanTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long BEGIN = Long.MAX_VALUE - 5;
    private static final long END = BEGIN + TIMEOUT.toNanos();

    private final UnavailableException refused = new UnavailableException("no leader", null);
    private final IndeterminateException open = new IndeterminateException("silence", null);
    private final RetryPlan retryPlan = new RetryPlan(BEGIN, TIMEOUT);

    @Test
    void pausesDoubleUpToAMaximum() {
        assertThat(new long[] {pause(), pause(), pause(), pause(), pause(), pause()})
                .containsExactly(20, 40, 80, 160, 200, 200);
    }

    private long pause() {
        return retryPlan.afterFailure(refused, BEGIN).toMillis();
    }

    @Test
    void retriesOnlyUntilTheDeadline() {
        assertThat(retryPlan.afterFailure(refused, END - 1)).isPositive();
        assertThatThrownBy(() -> retryPlan.afterFailure(refused, END)).isSameAs(refused);
    }

    @Test
    void doesNotRetryOverloadOrLackOfSpace() {
        OverloadedException overloaded = new OverloadedException("too much");
        InsufficientSpaceException full = new InsufficientSpaceException("full");

        assertThatThrownBy(() -> retryPlan.afterFailure(overloaded, BEGIN)).isSameAs(overloaded);
        assertThatThrownBy(() -> retryPlan.afterFailure(full, BEGIN)).isSameAs(full);
    }

    @Test
    void rejectionAfterAnIndeterminateAttemptIsIndeterminate() {
        retryPlan.afterFailure(open, BEGIN);

        assertThat(catchThrowable(() -> retryPlan.afterFailure(refused, END)))
                .isInstanceOf(IndeterminateException.class)
                .hasCause(refused);
    }

    @Test
    void rethrowsAnIndeterminateLastAttemptUnchanged() {
        assertThatThrownBy(() -> retryPlan.afterFailure(open, END)).isSameAs(open);
    }
}
