package dev.concordat.coordinator.loop;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a step on its own thread, and stops only when it is closed. Anything that a step throws, including an {@link
 * Error}, is logged, and the step is repeated after a pause. Use it for work that starts from the current state each
 * time, and so never relies on a half-finished step. Thread-safe.
 */
public final class Loop implements AutoCloseable {

    /** The repeated work. It does its own waiting where necessary. */
    @FunctionalInterface
    public interface Step {

        /** Runs one iteration. */
        void run() throws InterruptedException;
    }

    /** The pause after a failure, which keeps a persistent failure from flooding the log and the CPU. */
    static final Duration FAILURE_PAUSE = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(Loop.class);

    private final Step step;
    private final Runnable afterFailure;
    private final Thread thread;
    private volatile boolean closed;

    private Loop(Thread.Builder threads, Step step, Runnable afterFailure) {
        this.step = step;
        this.afterFailure = afterFailure;
        this.thread = threads.unstarted(this::run);
    }

    /** Starts the loop immediately, on a thread created by {@code threads}. */
    public static Loop start(Thread.Builder threads, Step step) {
        return start(threads, step, () -> {});
    }

    /** Starts the loop with a cleanup action. {@code afterFailure} discards the partial work of a failed step. */
    public static Loop start(Thread.Builder threads, Step step, Runnable afterFailure) {
        Loop loop = new Loop(threads, step, afterFailure);
        loop.thread.start();
        return loop;
    }

    /** Starts a loop on a daemon thread that sleeps for the interval before each step. */
    public static Loop every(Duration interval, String threadName, Step step) {
        return start(Thread.ofPlatform().daemon().name(threadName), () -> {
            Thread.sleep(interval);
            step.run();
        });
    }

    private void run() {
        while (!closed) {
            try {
                step.run();
            } catch (InterruptedException interrupted) {
                log.atTrace().setCause(interrupted).log("a loop was closed, as nobody else interrupts it");
            } catch (Throwable failure) {
                recover(failure);
            }
        }
    }

    /** Logs the failure and cleans up. A second failure here does not end the loop either. */
    private void recover(Throwable failure) {
        try {
            log.atError()
                    .setCause(failure)
                    .addKeyValue("loop", thread.getName())
                    .log("A background loop failed unexpectedly and continues");
            afterFailure.run();
        } catch (Throwable secondFailure) {
            failure.addSuppressed(secondFailure);
        } finally {
            LockSupport.parkNanos(FAILURE_PAUSE.toNanos());
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
