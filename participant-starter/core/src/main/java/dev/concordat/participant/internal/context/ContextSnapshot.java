package dev.concordat.participant.internal.context;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transaction context captured for one task on another thread. The task is tracked from its submission until it has
 * finished or is known never to start, and the decision waits for it. Thread-safe.
 */
public final class ContextSnapshot {

    private static final Logger LOG = LoggerFactory.getLogger(ContextSnapshot.class);

    private static final String LIBRARY = "a library that propagates contexts, such as Reactor";

    private static final Pattern NOT_THE_USERS =
            Pattern.compile("(java|javax|jdk|sun|org\\.springframework|io\\.micrometer"
                    + "|dev\\.concordat\\.participant\\.(internal\\.(context\\.(ContextSnapshot|PropagatingExecutor)|threads|initiator)|threads|GlobalTransactionContext))\\b.*"
                    + "|.*\\$\\$SpringCGLIB\\$\\$.*|.*\\.\\$Proxy.*");

    private enum State {
        HANDED_OVER,
        BEGUN,
        OVER
    }

    private final BranchScope scope;
    private final String from;
    private final LocalTransactions.@Nullable Begun within =
            LocalTransactions.innermost().orElse(null);
    private final @Nullable ContextSnapshot outer = ThreadBinding.currentSnapshot();
    private final AtomicReference<State> state = new AtomicReference<>(State.HANDED_OVER);
    private volatile boolean worked;
    private volatile @Nullable Thread thread;
    private volatile @Nullable Future<?> result;

    private ContextSnapshot(BranchScope scope, String from) {
        this.scope = scope;
        this.from = from;
        if (!scope.tasks().add(this)) {
            state.set(State.OVER);
        }
    }

    /** Captures the current thread's scope for a task on another thread; empty if there is no scope. */
    public static Optional<ContextSnapshot> capture() {
        return BranchScope.current().map(scope -> new ContextSnapshot(scope, caller()));
    }

    /**
     * Binds a scope to this thread until the result is closed, for a task whose rejection would not have been reported.
     * The task is therefore tracked only from now on.
     */
    public static BranchScope.Binding beginTaskIn(BranchScope scope) {
        return ofLibrary(scope).beginTask();
    }

    static ContextSnapshot ofLibrary(BranchScope scope) {
        return new ContextSnapshot(scope, LIBRARY);
    }

    private static String caller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame ->
                                !NOT_THE_USERS.matcher(frame.getClassName()).matches())
                        .findFirst())
                .map(frame -> frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber())
                .orElse("unknown");
    }

    /**
     * Returns whether this thread's task was submitted, directly or indirectly, from inside the given local
     * transaction.
     */
    public static boolean comesFrom(LocalTransactions.Begun local) {
        for (ContextSnapshot each = ThreadBinding.currentSnapshot(); each != null; each = each.outer) {
            if (local.equals(each.within)) {
                return true;
            }
        }
        return false;
    }

    /** Watches the task's future, to detect a cancellation before the task starts. */
    public void watch(Future<?> future) {
        result = future;
    }

    /** Stops tracking a task that was rejected and will never run. */
    public void drop() {
        if (state.compareAndSet(State.HANDED_OVER, State.OVER)) {
            scope.tasks().remove(this);
        }
    }

    /**
     * Binds the scope to this thread until the result is closed. A late or repeated task gets the scope in its current
     * state, so its work is rejected if the scope has ended.
     */
    public BranchScope.Binding begin() {
        ContextSnapshot counted = counted();
        return ThreadBinding.push(scope, scope.mark(), counted);
    }

    /** Like {@link #begin()}, for an executor that propagates the context of every task. */
    public BranchScope.Binding beginTask() {
        ContextSnapshot counted = counted();
        return ThreadBinding.pushTask(scope, counted);
    }

    private ContextSnapshot counted() {
        if (start()) {
            return this;
        }
        // The repeated run reports its work to a new snapshot, so assume that this one has done work.
        hasWorked();
        ContextSnapshot again = new ContextSnapshot(scope, from);
        again.start();
        return again;
    }

    boolean start() {
        if (!state.compareAndSet(State.HANDED_OVER, State.BEGUN)) {
            return false;
        }
        thread = Thread.currentThread();
        return true;
    }

    void end() {
        state.set(State.OVER);
        thread = null;
        scope.tasks().remove(this);
    }

    /**
     * Records that this thread begins a branch or a call, or requests a connection. Regardless of the result, this
     * counts as transactional work of every task that led to this thread.
     */
    public static void worksOnThisThread() {
        for (ContextSnapshot each = ThreadBinding.currentSnapshot(); each != null; each = each.outer) {
            each.hasWorked();
            if (each.outer == null && each.from.equals(LIBRARY)) {
                each.scope.tasks().anyHasWorked();
            }
        }
    }

    void hasWorked() {
        worked = true;
    }

    /**
     * Records a failure of the task that no caller will see. If the task had begun a branch or a call, the transaction
     * would be incomplete and is marked rollback-only. Otherwise the task was unrelated to it, such as sending an
     * email, and the failure is only logged.
     */
    public void failed(Throwable unheard) {
        if (!worked) {
            LOG.warn(
                    "A task on another thread failed before it joined its global"
                            + " transaction, which continues without it, transaction={}, from={}",
                    scope.transaction(),
                    from,
                    unheard);
            return;
        }
        scope.branches()
                .setRollbackOnly(
                        "failed-work",
                        "a task on another thread failed, and no caller waits for its result: " + from + ": " + unheard
                                + ". Catch the exception in the task if the transaction may commit without it");
    }

    boolean isOfThread(Thread candidate) {
        return candidate.equals(thread);
    }

    boolean isCancelled() {
        Future<?> watched = result;
        return watched != null && watched.isCancelled() && state.compareAndSet(State.HANDED_OVER, State.OVER);
    }

    String describe() {
        Thread runner = thread;
        return from + (runner == null ? " (not started)" : " (on thread '" + runner.getName() + "')");
    }

    /** Returns a task that runs the work in the captured scope. */
    public Runnable around(Runnable work) {
        return () -> {
            BranchScope.Binding binding = begin();
            try {
                work.run();
            } finally {
                binding.close();
            }
        };
    }

    /** Returns a callable that runs the work in the captured scope. */
    public <T extends @Nullable Object> Callable<T> around(Callable<T> work) {
        return () -> {
            BranchScope.Binding binding = begin();
            try {
                return work.call();
            } finally {
                binding.close();
            }
        };
    }
}
