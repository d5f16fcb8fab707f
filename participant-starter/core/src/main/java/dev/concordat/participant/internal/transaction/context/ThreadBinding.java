package dev.concordat.participant.internal.transaction.context;

import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One entry in a thread's stack of bound scopes. */
public final class ThreadBinding implements BranchScope.Binding {

    /** The key of {@link #isOutside()} in the context of a Reactor subscription that has no scope. */
    public static final String OUTSIDE_KEY = "concordat.outside";

    private static final ThreadLocal<@Nullable ThreadBinding> CURRENT = new ThreadLocal<>();

    /** Inherited by the threads that a bound thread starts. */
    private static final InheritableThreadLocal<@Nullable ThreadOrigin> STARTED_IN = new InheritableThreadLocal<>() {
        @Override
        protected @Nullable ThreadOrigin childValue(@Nullable ThreadOrigin parent) {
            return parent == null ? null : parent.forNewThread();
        }
    };

    private final @Nullable BranchScope scope;
    private final @Nullable ThreadBinding previous = CURRENT.get();
    private final @Nullable ThreadOrigin previousOrigin;
    private final @Nullable CapturedContext task;
    private final boolean insideScope;
    private final LogContext logs;

    /** Null on a thread without any scope, whose logging context is left alone. */
    private BranchScope.@Nullable Binding logContext;

    private boolean boundByLibrary;

    /** Whether the scope applies to this thread only, so that libraries do not propagate it. */
    private boolean hidden;

    /** Whether the thread continues the task of the previous binding. */
    private boolean sameTask;

    private ThreadBinding(
            @Nullable BranchScope scope, @Nullable ThreadOrigin previousOrigin, @Nullable CapturedContext task) {
        this.scope = scope;
        this.previousOrigin = previousOrigin;
        this.task = task;
        this.insideScope = scope != null || (previous != null && previous.insideScope);
        // A binding without an id hides that of the enclosing scope.
        this.logs = previous != null && previous.insideScope && (scope == null || scope.isReadOnly())
                ? previous.logs
                : scope == null ? LogContext.DEFAULT : scope.policy().logContext();
    }

    /** Whether the thread is bound to a scope, or explicitly to none. */
    public static boolean hasContext() {
        ThreadBinding binding = CURRENT.get();
        return binding != null && (binding.scope != null || origin() == null);
    }

    /** Whether the thread is explicitly bound to no scope, and not only by a library that restores an empty context. */
    public static boolean isOutside() {
        ThreadBinding binding = CURRENT.get();
        return binding != null && binding.scope == null && !binding.boundByLibrary && origin() == null;
    }

    /** Whether the thread runs a task that is known to come from a scope or another task without its context. */
    static boolean isMarkedWithoutContext() {
        return CURRENT.get() != null && !hasContext();
    }

    /** Whether the thread is bound to a scope, or has suspended one. */
    public static boolean hasEnclosingScope() {
        ThreadBinding binding = CURRENT.get();
        return binding != null && binding.insideScope;
    }

    /** Visits the thread's scope and those that it has suspended. */
    public static void forEachScope(Consumer<BranchScope> action) {
        for (ThreadBinding binding = CURRENT.get(); binding != null; binding = binding.previous) {
            if (binding.scope != null) {
                action.accept(binding.scope);
            }
        }
    }

    static @Nullable BranchScope currentScope() {
        ThreadBinding binding = CURRENT.get();
        return binding == null ? null : binding.scope;
    }

    /** Returns the scope that libraries may propagate from this thread. */
    public static @Nullable BranchScope propagatedScope() {
        return propagatedScope(CURRENT.get());
    }

    private static @Nullable BranchScope propagatedScope(@Nullable ThreadBinding binding) {
        return binding == null || binding.hidden ? null : binding.scope;
    }

    static @Nullable CapturedContext currentTask() {
        ThreadBinding binding = CURRENT.get();
        while (binding != null && binding.sameTask) {
            binding = binding.previous;
        }
        return binding == null ? null : binding.task;
    }

    static @Nullable ThreadOrigin origin() {
        return STARTED_IN.get();
    }

    /**
     * Returns the scope from which this thread's task was started without the context, as long as that scope is open.
     * The task's writes and calls would silently run outside that transaction. This check is cheap if there is none.
     */
    public static Optional<BranchScope> strayThreadOrigin() {
        ThreadOrigin origin = currentScope() == null ? origin() : null;
        return origin == null
                ? Optional.empty()
                : Optional.ofNullable(origin.openScope()).filter(open -> origin.coversCurrentTask());
    }

    static ThreadBinding push(@Nullable BranchScope scope, @Nullable CapturedContext task) {
        return new ThreadBinding(scope, origin(), task).bind(scope == null ? null : scope.origin());
    }

    /**
     * Binds the scope for a task of an executor that propagates the context of every task. The scope in which the
     * thread was started is then irrelevant, because each task carries its own.
     */
    static ThreadBinding pushTask(BranchScope scope, CapturedContext task) {
        return new ThreadBinding(scope, CURRENT.get() == null ? null : origin(), task).bind(scope.origin());
    }

    /** Binds no scope, for a task that comes from this origin without its context. */
    static ThreadBinding pushWithoutContext(ThreadOrigin origin) {
        return new ThreadBinding(null, origin(), null).bind(origin);
    }

    /** Keeps the scope on this thread, but hides it from libraries that would propagate it to others. */
    public static ThreadBinding pushHidden(BranchScope scope) {
        ThreadBinding binding = pushAgain(scope);
        binding.hidden = true;
        return binding;
    }

    /** Binds this thread's scope again, so that libraries propagate it but cannot take it away. */
    public static ThreadBinding pushAgain(BranchScope scope) {
        ThreadBinding binding = push(scope, null);
        binding.sameTask = true;
        return binding;
    }

    /**
     * Binds the given scope, or none, for a library that sets and restores contexts in pairs, such as Micrometer's
     * context propagation. The thread's work in between is tracked as a propagated task. A library cannot take away a
     * scope that it has not bound: a subscriber that the transaction's thread calls directly still participates.
     */
    public static void switchTo(@Nullable BranchScope target) {
        ThreadBinding current = CURRENT.get();
        if (propagatedScope(current) == target) {
            return;
        }
        if (current != null && current.boundByLibrary && target == propagatedScope(current.previous)) {
            current.close();
            return;
        }
        ThreadBinding binding;
        if (target != null) {
            CapturedContext task = CapturedContext.ofLibrary(target);

            task.start();
            binding = push(target, task);
        } else if (current != null && current.scope != null && !current.boundByLibrary) {
            binding = pushHidden(current.scope);
        } else {
            binding = push(null, null);
        }
        binding.boundByLibrary = true;
    }

    private ThreadBinding bind(@Nullable ThreadOrigin origin) {
        set(this, origin);
        logContext = insideScope ? logs.bind(scope) : null;
        return this;
    }

    private static void set(@Nullable ThreadBinding binding, @Nullable ThreadOrigin origin) {
        OpenScopes.onBind(binding);
        if (binding == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(binding);
        }
        if (origin == null) {
            STARTED_IN.remove();
        } else {
            STARTED_IN.set(origin);
        }
    }

    @Nullable
    BranchScope scope() {
        return scope;
    }

    boolean isInsideScope() {
        return insideScope;
    }

    @Override
    public void close() {
        set(previous, previousOrigin);
        if (logContext != null) {
            logContext.close();
        }
        if (task != null) {
            task.end();
        }
    }
}
