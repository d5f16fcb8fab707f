package dev.concordat.participant.matrix;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** The ways to run a task on a thread that gets no transaction context. Their threads exist before any transaction. */
enum Runner {
    COMMON_POOL,
    FORK_JOIN_POOL,
    JDK_POOL,
    SCHEDULED_POOL,
    TIMER,
    SPRING_EXECUTOR_THAT_IS_NO_BEAN,
    HTTP_CLIENT_CALLBACK;

    private static final ExecutorService FORK_JOIN = new ForkJoinPool(1);
    private static final ExecutorService POOL = started(Executors.newFixedThreadPool(1, Runner::daemon));
    private static final ExecutorService SCHEDULED = started(Executors.newScheduledThreadPool(1, Runner::daemon));
    private static final Timer TIMERS = new Timer(true);
    private static final Executor SPRING = started(springExecutor());
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    }

    private static Executor springExecutor() {
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setDaemon(true);
        executor.initialize();
        return executor;
    }

    private static <E extends Executor> E started(E executor) {
        // Not a lambda, which would wait for the initialization of this class.
        CompletableFuture.runAsync(Thread::onSpinWait, executor).join();
        return executor;
    }

    /** Runs the work and returns its failure, if any; {@code url} is any address of the application. */
    @Nullable
    Throwable run(Runnable work, String url) {
        return outcome(task -> execute(task, url), work);
    }

    /** Waits for a separate future, so that the waiting thread cannot run the task itself. */
    static @Nullable Throwable outcome(Executor executor, Runnable work) {
        CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                work.run();
                outcome.complete(null);
            } catch (RuntimeException e) {
                outcome.complete(e);
            }
        });
        return outcome.orTimeout(30, TimeUnit.SECONDS).join();
    }

    private void execute(Runnable task, String url) {
        switch (this) {
            case COMMON_POOL -> ForkJoinPool.commonPool().execute(task);
            case FORK_JOIN_POOL -> FORK_JOIN.execute(task);
            case JDK_POOL -> POOL.execute(task);
            case SCHEDULED_POOL -> SCHEDULED.execute(task);
            case SPRING_EXECUTOR_THAT_IS_NO_BEAN -> SPRING.execute(task);
            case TIMER ->
                TIMERS.schedule(
                        new TimerTask() {
                            @Override
                            public void run() {
                                task.run();
                            }
                        },
                        0);
            case HTTP_CLIENT_CALLBACK -> {
                CLIENT.sendAsync(HttpRequest.newBuilder(URI.create(url)).build(), response -> {
                            task.run();
                            return HttpResponse.BodySubscribers.discarding();
                        })
                        .join();
            }
        }
    }
}
