package dev.concordat.participant.internal.spring.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

@Timeout(60)
class ExecutorPostProcessorTest {

    private final ExecutorPostProcessor processor = new ExecutorPostProcessor(() -> Set.of("mine"));
    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
            Duration.ofMinutes(1),
            System::nanoTime);

    private static ThreadFactory daemons() {
        CustomizableThreadFactory daemons = new CustomizableThreadFactory("test-");
        daemons.setDaemon(true);
        return daemons;
    }

    static Stream<TaskExecutor> executors() {
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();
        pool.setDaemon(true);
        pool.initialize();
        return Stream.of(
                pool,
                new SimpleAsyncTaskExecutor(),
                new ConcurrentTaskExecutor(Executors.newSingleThreadExecutor(daemons())));
    }

    static Stream<TaskExecutor> schedulers() {
        ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
        pool.setDaemon(true);
        pool.initialize();
        return Stream.of(
                pool,
                new SimpleAsyncTaskScheduler(),
                new ConcurrentTaskScheduler(Executors.newSingleThreadScheduledExecutor(daemons())));
    }

    private <T> T inScope(TaskExecutor executor, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        try (BranchScope.Binding bound = scope.bind()) {
            executor.execute(task);
        }
        return task.get(30, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @MethodSource("executors")
    void executorTasksRunInTheScope(TaskExecutor executor) throws Exception {
        assertThat(processor.postProcessAfterInitialization(executor, "other")).isSameAs(executor);

        assertThat(inScope(executor, BranchScope::current)).containsSame(scope);
        assertThat(scope.tasks().wasAnySubmitted()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("schedulers")
    void schedulerTasksStayOutsideAndCannotWriteWhileTheScopeIsOpen(TaskExecutor scheduler) throws Exception {
        processor.postProcessAfterInitialization(scheduler, "other");

        assertThat(inScope(scheduler, BranchScope::current)).isEmpty();
        assertThatThrownBy(() -> inScope(scheduler, () -> {
                    Guards.WRITES.rejectStrayThread();
                    return null;
                }))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(StrayThreadException.class);
        assertThat(scope.tasks().wasAnySubmitted()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("schedulers")
    void scheduledTasksCannotWriteWhileTheScopeIsOpen(TaskExecutor scheduler) throws Exception {
        TaskScheduler processed = (TaskScheduler) processor.postProcessAfterInitialization(scheduler, "other");
        // The scheduler's threads usually exist already and know nothing of the scope.
        FutureTask<Void> earlier = new FutureTask<>(() -> null);
        var unusedEarlier = processed.schedule(earlier, Instant.now());
        earlier.get(30, TimeUnit.SECONDS);
        FutureTask<Optional<BranchScope>> task = new FutureTask<>(() -> {
            Guards.WRITES.rejectStrayThread();
            return BranchScope.current();
        });

        try (BranchScope.Binding bound = scope.bind()) {
            var unused = processed.schedule(task, Instant.now());
        }

        assertThatThrownBy(() -> task.get(30, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(StrayThreadException.class);
        assertThat(scope.tasks().wasAnySubmitted()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("schedulers")
    void schedulerKeepsItsType(TaskExecutor scheduler) {
        assertThat(processor.postProcessAfterInitialization(scheduler, "other")).isInstanceOf(scheduler.getClass());
    }

    @ParameterizedTest
    @MethodSource("executors")
    void excludedExecutorIsUnchanged(TaskExecutor executor) throws Exception {
        processor.postProcessAfterInitialization(executor, "mine");

        assertThat(inScope(executor, ThreadBinding::strayThreadOrigin))
                .as("its writes are not refused")
                .isEmpty();
        assertThat(inScope(executor, BranchScope::current)).isEmpty();
        assertThat(scope.tasks().wasAnySubmitted()).isFalse();
    }

    @Test
    void rejectionHandlerReceivesATaskFromOutsideAScopeUnchanged() throws Exception {
        List<Runnable> rejected = new ArrayList<>();
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setRejectedExecutionHandler((task, pool) -> rejected.add(task));
        processor.postProcessBeforeInitialization(executor, "other");
        executor.initialize();
        processor.postProcessAfterInitialization(executor, "other");
        assertThat(inScope(executor, BranchScope::current)).containsSame(scope);
        assertThat(executor.submit(ThreadBinding::hasContext).get()).isTrue();
        executor.shutdown();
        Runnable late = () -> {};

        executor.execute(late);

        assertThat(rejected).containsExactly(late);
    }

    @Test
    void priorityQueueOrdersTasksFromOutsideAScope() {
        PriorityQueue<Runnable> queue = new PriorityQueue<>();
        ConcurrentTaskExecutor executor = new ConcurrentTaskExecutor(queue::add);
        processor.postProcessAfterInitialization(executor, "other");

        executor.execute(new Job(2));
        executor.execute(new Job(1));

        assertThat(queue.peek()).isEqualTo(new Job(1));
    }

    private record Job(int priority) implements Runnable, Comparable<Job> {
        @Override
        public void run() {}

        @Override
        public int compareTo(Job other) {
            return Integer.compare(priority, other.priority);
        }
    }

    @Test
    void existingDecoratorRunsInsideTheScope() throws Exception {
        List<Optional<BranchScope>> seen = new ArrayList<>();
        SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor();
        executor.setTaskDecorator(task -> () -> {
            seen.add(BranchScope.current());
            task.run();
        });

        processor.postProcessAfterInitialization(executor, "other");

        assertThat(inScope(executor, BranchScope::current)).containsSame(scope);
        assertThat(seen).containsExactly(Optional.of(scope));
    }

    @Test
    void executorProcessedTwiceIsDecoratedOnce() throws Exception {
        List<Integer> runs = new ArrayList<>();
        SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor();
        executor.setTaskDecorator(task -> {
            runs.add(1);
            return task;
        });
        processor.postProcessAfterInitialization(executor, "other");
        processor.postProcessAfterInitialization(executor, "other");
        Future<?> done = executor.submit(() -> {});
        done.get(30, TimeUnit.SECONDS);

        assertThat(runs).hasSize(1);
        assertThat(processor.postProcessAfterInitialization("no executor", "other"))
                .isEqualTo("no executor");
    }
}
