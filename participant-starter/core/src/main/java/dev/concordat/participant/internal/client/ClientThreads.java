package dev.concordat.participant.internal.client;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Where calls to coordinators are made and their answers handed on. Never the common pool: that is the application's, and all of its
 * threads may be waiting for those very answers, as in a parallel stream. There are as many as calls are under way, and those without
 * work end by themselves. Thread-safe.
 */
final class ClientThreads {

    /** Longer than between two renewals of a lease. */
    private static final int IDLE_SECONDS = 10;

    private final ExecutorService threads;

    ClientThreads() {
        this(ClientThreads::thread);
    }

    ClientThreads(ThreadFactory factory) {
        this.threads = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    /** It outlives the transaction whose call starts it, so it inherits nothing. */
    private static Thread thread(Runnable task) {
        Thread thread = new Thread(null, task, "concordat-client", 0, false);
        thread.setDaemon(true);
        return thread;
    }

    /** Whoever cancels the result interrupts the call, unless it has ended. It fails if the system has no thread for it. */
    <T> CompletableFuture<T> call(Callable<T> call) {
        try {
            return start(call);
        } catch (OutOfMemoryError noThread) {
            return CompletableFuture.failedFuture(noThread);
        }
    }

    private <T> CompletableFuture<T> start(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Future<?> running = threads.submit(() -> {
            try {
                result.complete(call.call());
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        });
        var unused = result.whenComplete((value, failure) -> {
            if (result.isCancelled()) {
                running.cancel(true);
            }
        });
        return result;
    }

    /** For a short task that must not get lost: without a thread for it, that of the timer runs it. */
    void later(Runnable task, long nanos) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, this::runAnyway)
                .execute(task);
    }

    private void runAnyway(Runnable task) {
        try {
            threads.execute(task);
        } catch (OutOfMemoryError noThread) {
            task.run();
        }
    }
}
