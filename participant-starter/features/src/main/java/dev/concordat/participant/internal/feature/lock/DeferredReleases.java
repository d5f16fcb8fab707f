package dev.concordat.participant.internal.feature.lock;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the deferred releases of this process in the background. Thread-safe. */
final class DeferredReleases implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredReleases.class);

    /** The releases that wait at the coordinators. Further ones poll, so that they exhaust neither threads nor lock queues. */
    private static final int MAX_WAITING = 16;

    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final Duration SHUTDOWN_WAIT = Duration.ofSeconds(2);

    private final Map<LockName, DeferredRelease> latest = new ConcurrentHashMap<>();
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    private final ScheduledThreadPoolExecutor threads = LockThreads.create("concordat-lock-release", 2 * MAX_WAITING);

    void add(DeferredRelease release) {
        latest.put(release.name(), release);
        schedule(release, 0);
    }

    /** Returns how long a request for this lock should wait at least, so that it does not fail just after a transaction. */
    Duration expectedWait(LockName name) {
        DeferredRelease release = latest.get(name);
        return release == null ? Duration.ZERO : release.expectedWait();
    }

    private void schedule(DeferredRelease release, long pauseMillis) {
        try {
            var unused = threads.schedule(() -> advance(release, pauseMillis), pauseMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            LOG.debug("Leaving a lock to expire at shutdown, lock={}", release.name());
        }
    }

    private void advance(DeferredRelease release, long lastPause) {
        long pause = Math.min(
                Math.max(FIRST_PAUSE_MILLIS, 2 * lastPause), release.interval().toMillis());
        boolean mayWait = waiting.tryAcquire();
        try {
            if (release.advance(mayWait)) {
                remove(release);
            } else {
                schedule(release, mayWait ? 0 : pause);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn(
                    "Could not complete the deferred release of a lock, retrying, lock={}, problem={}",
                    release.name(),
                    e.toString());
            schedule(release, release.interval().toMillis());
        } finally {
            if (mayWait) {
                waiting.release();
            }
        }
    }

    private synchronized void remove(DeferredRelease release) {
        latest.remove(release.name(), release);
        notifyAll();
    }

    /** Waits briefly for the releases. The remaining locks stay held, because their transactions may still commit. */
    @Override
    public synchronized void close() {
        long end = System.nanoTime() + SHUTDOWN_WAIT.toNanos();
        try {
            while (!latest.isEmpty() && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
        if (!latest.isEmpty()) {
            LOG.warn(
                    "Shutting down with locks of unfinished transactions, which end after their deadlines, count={}",
                    latest.size());
        }
    }
}
