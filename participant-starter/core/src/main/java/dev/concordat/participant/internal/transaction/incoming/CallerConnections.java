package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.support.RecentIds;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which HTTP requests an instance still serves while it shuts down. A balancer that routes TCP connections keeps sending
 * requests over those that are open, so these are served and then closed. Their number is finite, so the shutdown ends under
 * continuing traffic. Thread-safe.
 */
public final class CallerConnections {

    /** Apache HttpClient notices that a pooled connection is closed only if it has been idle for two seconds. */
    static final Duration IDLE_TIME = Duration.ofMillis(2_500);

    private static final int MIN_SWEEP_SIZE = 64;

    /** The order of ids that are counters, as Tomcat's are. */
    private static final Comparator<String> ID_ORDER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private final LongSupplier nanos;
    private final RecentIds<Boolean> established;

    /** The highest id that was ever {@link #established}. */
    private final AtomicReference<String> highestId = new AtomicReference<>("");

    /** When a response last left each connection open. A further request on one of them takes no shared lock. */
    private final Map<String, Long> keptAt = new ConcurrentHashMap<>();

    private volatile int sweepSize = MIN_SWEEP_SIZE;
    private final AtomicInteger runningCalls = new AtomicInteger();
    private volatile boolean calledInTransaction;
    private volatile @Nullable Shutdown shutdown;

    /** What becomes of a request's connection after the response. */
    public enum Reuse {
        NONE,
        /** It stays open, unless the response closes it. */
        KEEP_ALIVE,
        /** It stays open whatever the response says, as in HTTP/2. */
        MULTIPLEXED
    }

    private record Shutdown(long start, Duration limit, boolean awaitsIdle, boolean serving) {}

    /** {@code nanos} is a monotonic clock. */
    public CallerConnections(LongSupplier nanos) {
        this.nanos = nanos;
        this.established = new RecentIds<>(Duration.ofDays(1), nanos);
    }

    /**
     * Records a request, which the caller must close.
     *
     * @param call whether it belongs to a global transaction
     */
    public Request onRequest(String connection, Reuse reuse, boolean call) {
        if (call) {
            calledInTransaction = true;
            // Before the shutdown is read, so that either it waits for this call, or the call sees that it has stopped
            // serving.
            runningCalls.incrementAndGet();
        }
        Shutdown current = shutdown;
        boolean served = current == null || serves(current, connection, reuse);
        if (call && !served) {
            runningCalls.decrementAndGet();
        }
        if (current != null) {
            keptAt.remove(connection);
        } else if (reuse != Reuse.NONE && !keptAt.containsKey(connection)) {
            established.put(connection, true);
            if (ID_ORDER.compare(connection, highestId.get()) > 0) {
                highestId.accumulateAndGet(connection, BinaryOperator.maxBy(ID_ORDER));
            }
        }
        boolean keepAlive = reuse == Reuse.KEEP_ALIVE;
        return new Request(
                keepAlive && current == null ? connection : null, served, call && served, keepAlive && current != null);
    }

    /**
     * The wait for idle connections is no reason to reject a call, so it serves new connections too. A multiplexed connection may
     * never fall silent, so its last conversations get the second half of the limit.
     */
    private boolean serves(Shutdown current, String connection, Reuse reuse) {
        boolean inFirstHalf =
                nanos.getAsLong() - current.start() < current.limit().toNanos() / 2;
        boolean known = (inFirstHalf || reuse != Reuse.MULTIPLEXED)
                && (keptAt.containsKey(connection)
                        || established.get(connection).isPresent());
        return current.serving() && (known || (inFirstHalf && mayBeEvicted(connection)) || awaitsIdleConnection());
    }

    /**
     * The servlet API does not report that a connection has closed, so closed ones can evict one that is idle. This is true for
     * every evicted id. It is also true for new ids that are no counters, so it applies only in the first half of the limit.
     */
    private boolean mayBeEvicted(String connection) {
        return established.hasEvicted() && ID_ORDER.compare(connection, highestId.get()) <= 0;
    }

    /**
     * Closes each connection after its next request from now on.
     *
     * @param limit how long the shutdown waits at most
     * @param awaitsIdle whether it also waits for the connections that were used recently
     */
    public void beginShutdown(Duration limit, boolean awaitsIdle) {
        shutdown = new Shutdown(nanos.getAsLong(), limit, awaitsIdle && calledInTransaction, true);
    }

    /** Serves no further request that would begin a conversation, because the web server is about to stop. */
    public void stopServing() {
        shutdown = new Shutdown(nanos.getAsLong(), Duration.ZERO, false, false);
    }

    public void resume() {
        shutdown = null;
    }

    /** Whether a call is running that the shutdown has not rejected. */
    public boolean hasRunningCall() {
        return runningCalls.get() > 0;
    }

    /** Whether a client might send its next request over a connection without noticing that the web server has closed it. */
    public boolean awaitsIdleConnection() {
        Shutdown current = shutdown;
        return current != null
                && current.awaitsIdle()
                && keptAt.values().stream().anyMatch(this::isRecent);
    }

    private boolean isRecent(long time) {
        return nanos.getAsLong() - time < IDLE_TIME.toNanos();
    }

    /** Removes the idle connections whenever the entries have doubled, which takes constant time on average. */
    private void recordKept(String connection) {
        if (keptAt.put(connection, nanos.getAsLong()) == null && keptAt.size() > sweepSize) {
            keptAt.values().removeIf(time -> !isRecent(time));
            sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * keptAt.size());
        }
    }

    /** One request, from its arrival until its first dispatch returns. */
    public final class Request implements AutoCloseable {

        private final @Nullable String keptConnection;
        private final boolean served;
        private final boolean counted;
        private final boolean last;

        private Request(@Nullable String keptConnection, boolean served, boolean counted, boolean last) {
            this.keptConnection = keptConnection;
            this.served = served;
            this.counted = counted;
            this.last = last;
        }

        /** Whether the response must close the connection. */
        public boolean isLast() {
            return last;
        }

        /**
         * Whether the instance is shutting down, and the request may begin a conversation nevertheless.
         *
         * @param continues whether its transaction is already open here, in another database
         */
        public boolean isServedDuringShutdown(boolean continues) {
            return shutdown != null && (served || continues);
        }

        @Override
        public void close() {
            if (keptConnection != null) {
                recordKept(keptConnection);
            }
            if (counted) {
                runningCalls.decrementAndGet();
            }
        }
    }
}
