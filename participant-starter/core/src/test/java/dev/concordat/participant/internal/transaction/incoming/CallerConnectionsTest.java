package dev.concordat.participant.internal.transaction.incoming;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.incoming.CallerConnections.Request;
import dev.concordat.participant.internal.transaction.incoming.CallerConnections.Reuse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests which requests a shutdown serves, and what it waits for. */
class CallerConnectionsTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final AtomicLong nanos = new AtomicLong();
    private final CallerConnections connections = new CallerConnections(nanos::get);

    private Request call(String connection, Reuse reuse) {
        try (Request request = connections.onRequest(connection, reuse, true)) {
            return request;
        }
    }

    private boolean isServed(String connection, Reuse reuse) {
        return call(connection, reuse).isServedDuringShutdown(false);
    }

    @Test
    void openConnectionIsServedAndClosedButANewOneIsRejected() {
        assertThat(call("open", Reuse.KEEP_ALIVE).isLast()).isFalse();
        nanos.addAndGet(CallerConnections.IDLE_TIME.toNanos());
        connections.beginShutdown(LIMIT, true);

        Request open = call("open", Reuse.KEEP_ALIVE);
        Request fresh = call("new", Reuse.KEEP_ALIVE);

        assertThat(open.isServedDuringShutdown(false)).isTrue();
        assertThat(open.isLast()).isTrue();
        assertThat(fresh.isServedDuringShutdown(false)).isFalse();
        assertThat(fresh.isServedDuringShutdown(true)).isTrue();
    }

    @Test
    void idleConnectionIsServedAfterManyOthersHaveComeAndGone() {
        for (int id = 0; id < 30_000; id++) {
            call(Integer.toHexString(id), Reuse.KEEP_ALIVE);
        }
        connections.beginShutdown(LIMIT, false);

        assertThat(isServed("f", Reuse.KEEP_ALIVE)).isTrue();
        assertThat(isServed(Integer.toHexString(30_000), Reuse.KEEP_ALIVE)).isFalse();
    }

    @Test
    void idsThatAreNoCountersProlongTheShutdownByHalfOfTheLimitAtMost() {
        for (int id = 30_000; id > 0; id--) {
            call("id-" + id, Reuse.KEEP_ALIVE);
        }
        connections.beginShutdown(LIMIT, false);

        assertThat(isServed("id-30000", Reuse.KEEP_ALIVE)).isTrue();
        nanos.addAndGet(LIMIT.toNanos() / 2);
        assertThat(isServed("id-0", Reuse.KEEP_ALIVE)).isFalse();
    }

    @Test
    void continuingTrafficDoesNotProlongTheWaitForIdleConnections() {
        call("idle", Reuse.KEEP_ALIVE);
        connections.beginShutdown(LIMIT, true);

        nanos.addAndGet(CallerConnections.IDLE_TIME.toNanos() - 1);
        assertThat(isServed("new", Reuse.KEEP_ALIVE)).isTrue();
        assertThat(connections.awaitsIdleConnection()).isTrue();

        nanos.incrementAndGet();
        assertThat(connections.awaitsIdleConnection()).isFalse();
        assertThat(isServed("newer", Reuse.KEEP_ALIVE)).isFalse();
    }

    @Test
    void serviceThatNoTransactionHasCalledDoesNotWait() {
        connections.onRequest("plain", Reuse.KEEP_ALIVE, false).close();
        connections.beginShutdown(LIMIT, true);

        assertThat(connections.awaitsIdleConnection()).isFalse();
    }

    @Test
    void multiplexedConnectionIsServedForHalfOfTheLimit() {
        call("h2", Reuse.MULTIPLEXED);
        connections.beginShutdown(LIMIT, true);

        assertThat(call("h2", Reuse.MULTIPLEXED).isLast()).isFalse();
        assertThat(isServed("h2", Reuse.MULTIPLEXED)).isTrue();
        nanos.addAndGet(LIMIT.toNanos() / 2);
        assertThat(isServed("h2", Reuse.MULTIPLEXED)).isFalse();
    }

    @Test
    void shutdownWaitsOnlyForTheCallsThatItServes() {
        call("open", Reuse.KEEP_ALIVE);
        connections.beginShutdown(LIMIT, false);

        try (Request rejected = connections.onRequest("new", Reuse.KEEP_ALIVE, true)) {
            assertThat(connections.hasRunningCall()).isFalse();
        }
        try (Request served = connections.onRequest("open", Reuse.KEEP_ALIVE, true)) {
            assertThat(connections.hasRunningCall()).isTrue();
        }
        assertThat(connections.hasRunningCall()).isFalse();
    }

    @Test
    void stoppedInstanceServesNothingUntilItResumes() {
        call("open", Reuse.KEEP_ALIVE);
        connections.beginShutdown(LIMIT, true);
        connections.stopServing();

        assertThat(isServed("open", Reuse.KEEP_ALIVE)).isFalse();

        connections.resume();

        assertThat(call("open", Reuse.KEEP_ALIVE).isLast()).isFalse();
    }
}
