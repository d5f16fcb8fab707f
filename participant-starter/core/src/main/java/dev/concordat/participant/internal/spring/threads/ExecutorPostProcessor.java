package dev.concordat.participant.internal.spring.threads;

import dev.concordat.participant.internal.support.SpringMember;
import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.PropagatingExecutor;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Makes Spring executor beans, both Boot's and the application's, propagate the transaction context to each task.
 * Scheduled tasks run later and stay outside the transaction. An executor's existing task decorator runs inside the one
 * added here.
 */
public final class ExecutorPostProcessor implements BeanPostProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(ExecutorPostProcessor.class);

    private final Supplier<Set<String>> excluded;

    /** Creates a post-processor under which the beans with these names run their tasks outside any transaction. */
    public ExecutorPostProcessor(Supplier<Set<String>> excluded) {
        this.excluded = excluded;
    }

    /** Creates threads that are outside any transaction unless a task binds one. */
    private record OutsideThreads(ThreadFactory delegate) implements ThreadFactory {
        @Override
        public Thread newThread(Runnable worker) {
            return delegate.newThread(withoutTransaction(worker));
        }
    }

    /** Applies the starter's decorator, which also receives the submitted task, around the executor's existing one. */
    private record ChainedDecorator(
            BinaryOperator<Runnable> outer, @Nullable TaskDecorator existing) implements TaskDecorator {
        @Override
        public Runnable decorate(Runnable task) {
            return outer.apply(existing == null ? task : existing.decorate(task), task);
        }
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof ThreadPoolTaskExecutor executor
                && SpringMember.THREAD_FACTORY.get(executor) instanceof ThreadFactory threads) {
            executor.setThreadFactory(new OutsideThreads(threads));
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ThreadPoolTaskScheduler scheduler) {
            decorate(bean, name, scheduler::setTaskDecorator, ExecutorPostProcessor::wrapScheduled);
        } else if (bean instanceof SimpleAsyncTaskScheduler scheduler) {
            decorate(bean, name, scheduler::setTaskDecorator, ExecutorPostProcessor::wrapScheduled);
            return excluded.get().contains(name) ? bean : wrapScheduledTasks(scheduler);
        } else if (bean instanceof ConcurrentTaskScheduler scheduler) {
            decorate(bean, name, scheduler::setTaskDecorator, ExecutorPostProcessor::wrapScheduled);
        } else if (bean instanceof ThreadPoolTaskExecutor executor) {
            decorate(
                    bean,
                    name,
                    executor::setTaskDecorator,
                    (task, submitted) -> wrap(
                            task,
                            submitted,
                            executor.getThreadPoolExecutor().getThreadFactory() instanceof OutsideThreads));
        } else if (bean instanceof SimpleAsyncTaskExecutor executor) {
            decorate(bean, name, executor::setTaskDecorator, PropagatingExecutor::wrap);
        } else if (bean instanceof ConcurrentTaskExecutor executor) {
            decorate(bean, name, executor::setTaskDecorator, (task, submitted) -> wrap(task, submitted, false));
        }
        return bean;
    }

    /**
     * Leaves a task from outside a transaction unchanged where possible, because a priority queue or a rejection handler
     * depends on its type.
     */
    private Runnable wrap(Runnable task, Runnable submitted, boolean threadsAreOutside) {
        boolean unchanged = (threadsAreOutside || task instanceof Comparable)
                && BranchScope.current().isEmpty()
                && !Handover.lacksContext(true);
        return unchanged ? task : PropagatingExecutor.wrap(task, submitted);
    }

    private static Runnable wrapScheduled(Runnable task, Runnable submitted) {
        return PropagatingExecutor.wrapScheduled(task);
    }

    /**
     * Wraps tasks when they are scheduled. This scheduler calls its decorator only when a task is due, on a thread
     * without the scope.
     */
    private static Object wrapScheduledTasks(SimpleAsyncTaskScheduler scheduler) {
        return TransparentProxy.ofClass(
                scheduler,
                call -> {
                    @Nullable Object[] arguments = call.getArguments();
                    if (call.getMethod().getName().startsWith("schedule") && arguments[0] instanceof Runnable task) {
                        arguments[0] = PropagatingExecutor.wrapScheduled(task);
                    }
                    return call.proceed();
                },
                UndeclaredExceptions::record);
    }

    private void decorate(
            Object executor, String name, Consumer<TaskDecorator> setter, BinaryOperator<Runnable> outer) {
        if (excluded.get().contains(name)) {
            LOG.info(
                    "An executor does not propagate global transactions because it is"
                            + " listed in concordat.threads.excluded-executors, executor={}",
                    name);
        }
        TaskDecorator existing = (TaskDecorator) SpringMember.TASK_DECORATOR.get(executor);
        if (!(existing instanceof ChainedDecorator)) {
            setter.accept(new ChainedDecorator(
                    excluded.get().contains(name) ? (task, submitted) -> withoutTransaction(task) : outer, existing));
            LOG.debug("Decorated an executor, executor={}", name);
        }
    }

    /**
     * Runs a task outside any scope. Otherwise, writes would be rejected on a thread that an excluded executor starts
     * inside a transaction.
     */
    private static Runnable withoutTransaction(Runnable task) {
        return () -> {
            try (BranchScope.Binding binding = BranchScope.bindNone()) {
                task.run();
            }
        };
    }
}
