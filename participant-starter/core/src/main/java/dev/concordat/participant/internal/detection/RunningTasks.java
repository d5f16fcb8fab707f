package dev.concordat.participant.internal.detection;

import dev.concordat.participant.internal.detection.RunningTask.Source;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Caches which threads run work of their own, because a stack walk can cost as much as a short local transaction. Such a
 * thread may still run part of a parallel stream, so it is inspected again while it has forked tasks, and otherwise once a
 * second per process after a burst of 1,000. Threads that run submitted tasks are always inspected. Thread-safe.
 */
public final class RunningTasks {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BURST_NANOS = 1_000 * INTERVAL_NANOS;

    private static final ThreadLocal<@Nullable Source> LAST = new ThreadLocal<>();
    private static final AtomicLong NEXT_INSPECTION = new AtomicLong(System.nanoTime() - BURST_NANOS);

    private RunningTasks() {}

    /** Returns where the current thread's task comes from. */
    public static Source source() {
        Source last = LAST.get();
        return last != null && runsOwnWork() ? last : inspect().source();
    }

    /** Whether the current thread is known not to run a submitted task, without inspecting it. */
    private static boolean runsOwnWork() {
        Source last = LAST.get();
        return last != null
                && !last.isSubmitted()
                && !ForkJoinTask.inForkJoinPool()
                && ForkJoinTask.getQueuedTaskCount() == 0
                && !tryAcquireInspection();
    }

    /** Inspects the current thread, and caches the result. */
    public static RunningTask inspect() {
        Source last = LAST.get();
        RunningTask task = RunningTask.inspect();
        // A pool that has run a submitted task may do so again, whatever it runs in between. A JDK pool that runs
        // scheduled methods or listeners may do so at any time.
        if (task.jdkPool() && !isReactorsOwnPool(task)) {
            LAST.set(Source.EXECUTOR);
        } else if (last != Source.EXECUTOR && last != Source.CLIENT) {
            LAST.set(task.source());
        }
        return task;
    }

    /** A scheduler may also be built on a pool that the application shares with other tasks. */
    private static boolean isReactorsOwnPool(RunningTask task) {
        return task.source() == Source.REACTOR
                && Thread.currentThread().getName().startsWith("boundedElastic-");
    }

    private static boolean tryAcquireInspection() {
        long now = System.nanoTime();
        long next = NEXT_INSPECTION.get();
        return now - next >= 0
                && NEXT_INSPECTION.compareAndSet(next, now - Math.min(now - next, BURST_NANOS) + INTERVAL_NANOS);
    }
}
