package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.internal.support.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs small periodic tasks, each on a daemon thread, until it is closed. If a task throws an exception or an {@link
 * Error}, the failure is logged and the task runs again.
 */
public final class BackgroundWork implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundWork.class);

    private final ScheduledThreadPoolExecutor threads;

    /** Creates a scheduler with up to {@code size} threads, which are started on demand. */
    public BackgroundWork(int size) {
        this.threads = new ScheduledThreadPoolExecutor(size, DaemonThreads.named("concordat-background"));
        threads.setRemoveOnCancelPolicy(true);
    }

    /** Runs a task immediately, and then again {@code interval} after each run ends. */
    public void repeat(String name, Duration interval, Runnable task) {
        ScheduledFuture<?> unused = threads.scheduleWithFixedDelay(
                () -> runSafely(name, task), 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs a task once, as soon as a thread is free. */
    public void submit(String name, Runnable task) {
        threads.execute(() -> runSafely(name, task));
    }

    static void runSafely(String name, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.warn("A background task failed and will be retried, work={}, problem={}", name, e.toString());
            LOG.debug("A background task failed, work={}", name, e);
        } catch (Error e) {
            logError(name, e);
        }
    }

    /** Logs an error without throwing. The executor never repeats a task that throws, even from its logging. */
    private static void logError(String name, Error thrown) {
        try {
            LOG.error("A background task failed with an unexpected error and will be retried, work={}", name, thrown);
        } catch (Error loggingFailure) {
            thrown.addSuppressed(loggingFailure);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
