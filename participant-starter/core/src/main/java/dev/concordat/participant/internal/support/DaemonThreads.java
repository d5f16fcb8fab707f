package dev.concordat.participant.internal.support;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates the starter's threads. They outlive the call that happens to start them, so they inherit none of its thread locals, and
 * never count as stray threads of its transaction.
 */
public final class DaemonThreads {

    private DaemonThreads() {}

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(null, task, name, 0, false);
            // The JDK would use the system class loader, which does not see the classes of an executable jar.
            thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
            thread.setDaemon(true);
            return thread;
        };
    }

    public static ThreadFactory numbered(String prefix) {
        AtomicInteger count = new AtomicInteger();
        return task -> named(prefix + count.incrementAndGet()).newThread(task);
    }

    public static Thread start(String name, Runnable task) {
        Thread thread = named(name).newThread(task);
        thread.start();
        return thread;
    }

    /** Creates a pool of up to {@code size} threads, which end after a minute without work. */
    public static ThreadPoolExecutor pool(int size, int queueCapacity, ThreadFactory threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                size, size, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(queueCapacity), threads);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Creates a pool with a thread for each running task. An idle one outlasts the interval between lease renewals. */
    public static ThreadPoolExecutor unbounded(ThreadFactory threads) {
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }
}
