package dev.concordat.verification.probe;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Component;

/** Runs work on other threads, with the mechanisms that Spring Boot offers. */
@Component
class WorkerThreads {

    private static final Executor STRAY = work -> Thread.ofVirtual().start(work);

    private final AsyncTaskExecutor executor;
    private final ObjectProvider<WorkerThreads> self;

    WorkerThreads(AsyncTaskExecutor executor, ObjectProvider<WorkerThreads> self) {
        this.executor = executor;
        this.self = self;
    }

    /** Runs each task in its own thread, waits for all of them, and throws an exception if one failed. */
    void together(Step.Threads threads, List<Runnable> work) {
        List<CompletableFuture<?>> begun = work.stream()
                .<CompletableFuture<?>>map(each -> switch (threads) {
                    case ASYNC -> self.getObject().run(each);
                    case EXECUTOR -> executor.submitCompletable(each);
                    case STRAY -> CompletableFuture.runAsync(each, STRAY);
                })
                .toList();
        try {
            CompletableFuture.allOf(begun.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException e) {
            throw new IllegalStateException("failed in another thread: " + e.getCause(), e);
        }
    }

    @Async
    public CompletableFuture<Void> run(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture(null);
    }
}
