package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.DaemonThreads;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread pool for the application's after-completion callbacks. It is separate from the phase-two threads, so that
 * a slow listener delays only other listeners. Submitting never blocks, and is accepted beyond the queue's limit, because the
 * work's transaction has ended. New callbacks are refused instead while the pool {@link #isFull}. Thread-safe.
 */
public final class CallbackThreads implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CallbackThreads.class);

    private final ThreadPoolExecutor threads;
    private final int size;
    private final int queue;
    private final Duration shutdownTimeout;
    private volatile int unfinished;
    private volatile long lastStart = System.nanoTime();
    private OptionalLong shutdownDeadline = OptionalLong.empty();

    /**
     * Creates a pool that starts threads on demand.
     *
     * @param size the maximum number of threads
     * @param queue the number of tasks waiting for a thread at which the pool is full
     * @param shutdownTimeout how long all steps of a shutdown together wait for callbacks
     */
    public CallbackThreads(int size, int queue, Duration shutdownTimeout) {
        this.size = size;
        this.queue = queue;
        this.shutdownTimeout = shutdownTimeout;
        this.threads = DaemonThreads.pool(size, Integer.MAX_VALUE, DaemonThreads.numbered("concordat-after-outcome-"));
    }

    /** Returns false if the pool is closed, so that the work never runs. */
    public boolean trySubmit(Runnable work) {
        count(1);
        try {
            threads.execute(() -> run(work));
            return true;
        } catch (RejectedExecutionException closed) {
            count(-1);
            return false;
        }
    }

    private void run(Runnable work) {
        lastStart = System.nanoTime();
        try {
            work.run();
        } finally {
            count(-1);
        }
    }

    private synchronized void count(int change) {
        unfinished += change;
        notifyAll();
    }

    public boolean isFull() {
        return unfinished - size >= queue;
    }

    /** Whether every thread has been running its current work for longer than this. */
    public boolean isBlockedFor(Duration duration) {
        return unfinished >= size && System.nanoTime() - lastStart > duration.toNanos();
    }

    /** Returns the {@link System#nanoTime} until which the shutdown waits. The first call of a shutdown starts that time. */
    public synchronized long beginShutdown() {
        if (shutdownDeadline.isEmpty()) {
            shutdownDeadline = OptionalLong.of(System.nanoTime() + shutdownTimeout.toNanos());
        }
        return shutdownDeadline.getAsLong();
    }

    /** Forgets an earlier shutdown, because the application context starts again. */
    public synchronized void cancelShutdown() {
        shutdownDeadline = OptionalLong.empty();
    }

    /** Waits until all submitted work has run, or the shutdown's time is over. */
    public synchronized void drain() throws InterruptedException {
        long deadline = beginShutdown();
        while (unfinished > 0 && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    @Override
    public void close() {
        try {
            drain();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        int left = unfinished;
        threads.shutdownNow();
        if (left > 0) {
            LOG.warn(
                    "After-completion callbacks were unfinished when this instance shut down. Make them faster, or raise"
                            + " concordat.callbacks.shutdown-patience, unfinished={}",
                    left);
        }
    }
}
