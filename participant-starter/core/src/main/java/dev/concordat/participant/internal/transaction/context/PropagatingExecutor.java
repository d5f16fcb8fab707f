package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An executor service that propagates the submitting thread's scope to the thread that runs the task. */
public final class PropagatingExecutor extends AbstractExecutorService {

    private final ExecutorService target;

    /** Wraps the executor that runs the tasks. */
    public PropagatingExecutor(ExecutorService target) {
        this.target = target;
    }

    /** A task with its captured context. */
    private record Task(
            CapturedContext context,
            Runnable work,
            @Nullable Future<?> future) implements Runnable {
        @Override
        public void run() {
            BranchScope.Binding binding = context.beginTask();
            try {
                work.run();
                if (future != null) {
                    context.onResult(future);
                }
            } catch (Throwable failure) {
                // A task with a future does not get here, because the future stores its failure.
                context.onUncaughtFailure(failure);
                throw failure;
            } finally {
                binding.close();
            }
        }
    }

    /**
     * Wraps the task with the current thread's scope, for an executor whose tasks are all wrapped by this method.
     */
    public static Runnable wrap(Runnable work) {
        return wrap(work, work);
    }

    /** Like {@link #wrap(Runnable)}; {@code submitted} is the task as the executor received it, before any decorator. */
    public static Runnable wrap(Runnable work, Runnable submitted) {
        // These tasks complete a future that they do not expose.
        boolean hidden = submitted instanceof CompletableFuture.AsynchronousCompletionTask
                || (submitted instanceof Future
                        && submitted.getClass().getNestHost() == ExecutorCompletionService.class);
        Future<?> future = !hidden && submitted instanceof Future<?> own ? own : null;
        Optional<CapturedContext> captured = CapturedContext.capture(
                hidden ? Delivery.HIDDEN : future == null ? Delivery.NONE : Delivery.DURING_RUN);
        if (captured.isEmpty()) {
            return Handover.capture().wrap(work);
        }
        if (future != null) {
            captured.get().watch(future);
        }
        return new Task(captured.get(), work, future);
    }

    /**
     * Wraps a task that is scheduled for later. It runs outside the current thread's scope, and its writes are rejected
     * while that scope is open.
     */
    public static Runnable wrapScheduled(Runnable work) {
        return Handover.captureScheduled().wrap(work);
    }

    /** Submits a task to an executor with the current thread's scope. */
    public static void execute(Executor executor, Runnable work) {
        Runnable task = wrap(work);
        // Unbind the scope, so that a thread that the executor starts now does not count as a stray thread.
        BranchScope.Binding unbound = BranchScope.bindNone();
        try {
            executor.execute(task);
        } catch (RuntimeException | Error rejected) {
            drop(task);
            throw rejected;
        } finally {
            unbound.close();
        }
    }

    private static void drop(Runnable task) {
        if (task instanceof Task wrapped) {
            wrapped.context().drop();
        }
    }

    @Override
    public void execute(Runnable command) {
        execute(target, command);
    }

    @Override
    public void shutdown() {
        target.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        List<Runnable> unstarted = target.shutdownNow();
        unstarted.forEach(PropagatingExecutor::drop);
        return unstarted;
    }

    @Override
    public boolean isShutdown() {
        return target.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return target.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return target.awaitTermination(timeout, unit);
    }

    /** The default method would never return for the common pool. */
    @Override
    public void close() {
        target.close();
    }
}
