package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.detection.TaskSites;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import dev.concordat.protocol.BranchId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The transaction context captured for one task on another thread. The task is tracked from its submission until it has
 * finished or is known never to start, and the decision waits for it. Thread-safe.
 */
public final class CapturedContext {

    private static final String LIBRARY = "a library that propagates contexts, such as Reactor";

    private enum State {
        SUBMITTED,
        RUNNING,
        FINISHED
    }

    private final BranchScope scope;
    private final String callSite;
    private final TaskResult result;
    private final boolean fromErrorHandling;
    private final Set<LocalTransactions.LocalTransaction> enclosingTransactions =
            EnclosingTransactions.ofSubmittersAndThread();
    private final @Nullable CapturedContext parent = ThreadBinding.currentTask();
    private final AtomicReference<State> state = new AtomicReference<>(State.SUBMITTED);
    private volatile boolean participated;

    private volatile @Nullable Thread thread;

    private CapturedContext(BranchScope scope, String callSite, Delivery delivery) {
        this.result = new TaskResult(delivery);
        this.scope = scope;
        this.callSite = callSite;
        this.fromErrorHandling = ErrorHandling.refusesWritesIn(scope);
        if (!scope.tasks().add(this)) {
            state.set(State.FINISHED);
        }
    }

    /** Captures the current thread's scope for a task without a result; empty if there is no scope. */
    public static Optional<CapturedContext> capture() {
        return capture(Delivery.NONE);
    }

    /** Captures the current thread's scope for a task on another thread; empty if there is no scope. */
    public static Optional<CapturedContext> capture(Delivery delivery) {
        return BranchScope.current().map(scope -> new CapturedContext(scope, TaskSites.submitter(), delivery));
    }

    /**
     * Binds a scope to this thread until the result is closed, for a task whose rejection would not have been reported.
     * The task is therefore tracked only from now on.
     */
    public static BranchScope.Binding beginTaskIn(BranchScope scope, Delivery delivery) {
        return new CapturedContext(scope, LIBRARY, delivery).beginTask();
    }

    static CapturedContext ofLibrary(BranchScope scope) {
        // The steps of a pipeline do not show which subscription they belong to.
        return new CapturedContext(
                scope, LIBRARY, scope.tasks().hasBackgroundPipeline() ? Delivery.NONE : Delivery.DURING_RUN);
    }

    /**
     * Returns whether this thread's task was submitted, directly or indirectly, from inside the given local
     * transaction.
     */
    public static boolean isSubmittedFrom(LocalTransactions.LocalTransaction local) {
        return EnclosingTransactions.ofSubmitters().contains(local);
    }

    Set<LocalTransactions.LocalTransaction> enclosingTransactions() {
        return enclosingTransactions;
    }

    boolean isFromErrorHandlingIn(BranchScope other) {
        return fromErrorHandling && scope.equals(other);
    }

    /** Watches the task's future, to detect that the application cancels or completes it. */
    public void watch(Future<?> future) {
        result.watch(future);
    }

    /** Records that the application continues without the task's result. */
    public void markAbandoned() {
        result.markAbandoned();
    }

    /** Whether the application can have the result of this open task already. */
    boolean mayHaveDelivered() {
        return result.delivery() != Delivery.NONE && result.delivery() != Delivery.AFTER_END;
    }

    /** Stops tracking a task that was rejected and will never run. */
    public void drop() {
        if (state.compareAndSet(State.SUBMITTED, State.FINISHED)) {
            scope.tasks().remove(this);
        }
    }

    /**
     * Binds the scope to this thread until the result is closed. A late or repeated task gets the scope in its current
     * state, so its work is rejected if the scope has ended.
     */
    public BranchScope.Binding begin() {
        CapturedContext runner = ThreadBinding.currentTask();
        if (runner != null && runner.scope == scope && runner.result.delivery() == Delivery.NONE) {
            // Wrapped work that was passed to execute().
            result.setDelivery(Delivery.NONE);
        }
        return ThreadBinding.push(scope, startTracking());
    }

    /** Like {@link #begin()}, for an executor that propagates the context of every task. */
    public BranchScope.Binding beginTask() {
        return ThreadBinding.pushTask(scope, startTracking());
    }

    private CapturedContext startTracking() {
        if (start()) {
            return this;
        }
        // The repeated run reports its work to a new context, so assume that this one has done work.
        markParticipating();
        CapturedContext rerun = new CapturedContext(scope, callSite, result.delivery());
        if (result.isFutureDone()) {
            rerun.markAbandoned();
        }
        rerun.start();
        return rerun;
    }

    boolean start() {
        if (!state.compareAndSet(State.SUBMITTED, State.RUNNING)) {
            return false;
        }
        thread = Thread.currentThread();
        return true;
    }

    void end() {
        result.onEnd();
        state.set(State.FINISHED);
        thread = null;
        scope.tasks().remove(this);
    }

    /**
     * Records that this thread begins a branch or a call, or requests a connection. Regardless of the result, this
     * counts as transactional work of every task that led to this thread.
     */
    public static void markCurrentTaskParticipating() {
        for (CapturedContext context = ThreadBinding.currentTask(); context != null; context = context.parent) {
            context.markParticipating();
            if (context.parent == null && context.callSite.equals(LIBRARY)) {
                context.scope.tasks().markAllParticipating();
            }
        }
    }

    void markParticipating() {
        participated = true;
    }

    /** Records a branch or call that this thread opens as work of its task, and of the tasks that may wait for that. */
    static void onOpen(BranchScope scope, BranchId branch) {
        markCurrentTaskParticipating();
        CapturedContext task = ThreadBinding.currentTask();
        if (task == null || task.scope != scope) {
            return;
        }
        task.result.setLastWrite(branch);
        boolean late = scope.tasks().hasMethodReturned() && !task.isInBackground();
        for (; task != null && task.scope == scope && task.result.delivery() != Delivery.NONE; task = task.parent) {
            task.result.addBranch(branch, late);
            scope.tasks().verifyLater(task);
        }
    }

    /** Records that the call which this thread has just opened is a read, whose failure loses no write. */
    public static void markCallAsRead() {
        CapturedContext task = ThreadBinding.currentTask();
        if (task != null) {
            task.result.setLastWrite(null);
        }
    }

    /** Whether this task, or one that led to it, is meant to outlast the method. */
    private boolean isInBackground() {
        return result.delivery() == Delivery.NONE
                || (parent != null && parent.scope == scope && parent.isInBackground());
    }

    void onMethodReturn(List<BranchId> openBranches) {
        if (!isInBackground() && !isRunningOn(Thread.currentThread())) {
            result.onMethodReturn(openBranches);
            scope.tasks().verifyLater(this);
        }
    }

    /** Reports a result that the application has not received. Called once all tasks have ended. */
    void verifyResult() {
        if (result.endsWithFailedCall(scope.branches())) {
            scope.missedWork()
                    .recordFailedTask(
                            callSite,
                            "its last call failed, and its executor does not show whether it caught the exception. If it"
                                    + " did, wrap its code with GlobalTransactionContext.wrap(...) or wrapSupplier(...)",
                            null);
        } else if (result.hasAbandonedWork(scope.branches())) {
            scope.missedWork().recordAbandonedTask(callSite);
        }
    }

    /** Records the failure of a task whose future receives it, which the application may never read. */
    public void onFailure(Throwable failure) {
        if (participated || result.delivery() == Delivery.PIPELINE) {
            scope.conflicts().onUnhandled(failure);
            scope.missedWork()
                    .recordFailedTask(
                            callSite,
                            failure + ". Catch the exception in the task if the transaction may commit without it",
                            summarize(failure));
        }
    }

    /** Records the failure of a future that the task has completed or returned, now or when it fails. */
    public void onResult(Future<?> future) {
        if (future instanceof CompletableFuture<?> stage) {
            var unused = stage.exceptionally(failure -> {
                onFailure(failure);
                return null;
            });
        } else {
            TaskResult.failureOf(future).ifPresent(this::onFailure);
        }
    }

    /**
     * Records a failure of the task that no caller will see. The transaction is marked rollback-only even if the task has
     * begun no branch or call, because it may have been about to write.
     */
    public void onUncaughtFailure(Throwable failure) {
        scope.conflicts().onUnhandled(failure);
        scope.branches()
                .setRollbackOnly(new AbortCause(
                        AbortCode.FAILED_WORK,
                        "a task on another thread failed, and no caller waits for its result: " + callSite + ": "
                                + failure
                                + ". Catch the exception in the task if the transaction may commit without it",
                        summarize(failure)));
    }

    private String summarize(Throwable failure) {
        return scope.failures().describe("a task from " + callSite, failure);
    }

    boolean isRunningOn(Thread candidate) {
        return candidate.equals(thread);
    }

    /** Whether the task will never start, because its future was cancelled or has timed out. */
    boolean isCancelled() {
        return result.isFutureDone() && state.compareAndSet(State.SUBMITTED, State.FINISHED);
    }

    String describe() {
        Thread runner = thread;
        return callSite + (runner == null ? " (not started)" : " (on thread '" + runner.getName() + "')");
    }

    /** Runs the work on this thread in the captured scope, and records its failure. */
    public <T extends @Nullable Object, E extends Exception> T call(Work<T, E> work) throws E {
        BranchScope.Binding binding = begin();
        try {
            return work.call();
        } catch (Throwable failure) {
            onFailure(failure);
            throw failure;
        } finally {
            binding.close();
        }
    }

    /** The code of a task. */
    public interface Work<T extends @Nullable Object, E extends Exception> {
        T call() throws E;
    }

    /** Returns a task that runs the work in the captured scope. */
    public Runnable wrap(Runnable work) {
        return () -> call(() -> {
            work.run();
            return true;
        });
    }

    /** Returns a callable that runs the work in the captured scope. */
    public <T extends @Nullable Object> Callable<T> wrap(Callable<T> work) {
        return () -> this.<T, Exception>call(work::call);
    }
}
