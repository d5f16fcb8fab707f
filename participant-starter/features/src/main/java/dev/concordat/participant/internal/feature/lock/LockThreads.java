package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.support.DaemonThreads;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threading rules of timed locks. */
public final class LockThreads {

    private LockThreads() {}

    /** Creates a pool of daemon threads that end when idle, and do not inherit a transaction's thread locals. */
    public static ScheduledThreadPoolExecutor create(String name, int size) {
        ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(size, DaemonThreads.named(name));
        pool.setRemoveOnCancelPolicy(true);
        pool.setKeepAliveTime(1, TimeUnit.MINUTES);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @FunctionalInterface
    public interface Interruptible<T> {
        T call() throws InterruptedException;
    }

    /** Runs the work with the interrupt flag cleared, repeats it if it is interrupted, and restores the flag. */
    public static <T> T uninterruptibly(Interruptible<T> work) {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return work.call();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
