package dev.concordat.verification.probe;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Component;

/** Runs work on other threads, with the mechanisms of Spring Boot and of the JDK. */
@Component
class WorkerThreads implements AutoCloseable {

    private static final Executor STRAY = work -> Thread.ofVirtual().start(work);

    private final ThreadPoolExecutor pool = (ThreadPoolExecutor) Executors.newFixedThreadPool(4);
    private final AsyncTaskExecutor executor;
    private final ObjectProvider<WorkerThreads> self;

    WorkerThreads(AsyncTaskExecutor executor, ObjectProvider<WorkerThreads> self) {
        this.executor = executor;
        this.self = self;
        pool.prestartAllCoreThreads();
    }

    /** Runs each task in its own thread, waits for all of them, and throws an exception if one failed. */
    void together(Step.Threads threads, List<Runnable> work) {
        List<CompletableFuture<?>> begun = (threads == Step.Threads.PARALLEL_STREAM
                        ? work.parallelStream()
                        : work.stream())
                .<CompletableFuture<?>>map(each -> switch (threads) {
                    case ASYNC -> self.getObject().run(each);
                    case EXECUTOR -> executor.submitCompletable(each);
                    case STRAY -> CompletableFuture.runAsync(each, STRAY);
                    case COMMON_POOL -> CompletableFuture.runAsync(each);
                    case PARALLEL_STREAM -> CompletableFuture.runAsync(each, Runnable::run);
                    case JDK_POOL -> CompletableFuture.runAsync(each, pool);
                })
                .toList();
        try {
            CompletableFuture.allOf(begun.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException e) {
            throw new IllegalStateException("failed in another thread: " + e.getCause(), e);
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }

    @Async
    public CompletableFuture<Void> run(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture(null);
    }
}
