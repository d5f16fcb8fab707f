package dev.concordat.participant.internal.context;

import java.lang.ref.WeakReference;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One entry in a thread's stack of bound scopes. */
public final class ThreadBinding implements BranchScope.Binding {

    private static final ThreadLocal<@Nullable ThreadBinding> CURRENT = new ThreadLocal<>();

    /**
     * Inherited by the threads that a bound thread starts. The reference is weak because pool threads outlive the
     * scope.
     */
    private static final InheritableThreadLocal<@Nullable WeakReference<BranchScope>> STARTED_IN =
            new InheritableThreadLocal<>();

    private final @Nullable BranchScope scope;
    private final @Nullable ThreadBinding previous;
    private final @Nullable WeakReference<BranchScope> previousOrigin;
    private final @Nullable ContextSnapshot snapshot;
    private boolean boundByLibrary;

    private ThreadBinding(
            @Nullable BranchScope scope,
            @Nullable ThreadBinding previous,
            @Nullable WeakReference<BranchScope> previousOrigin,
            @Nullable ContextSnapshot snapshot) {
        this.scope = scope;
        this.previous = previous;
        this.previousOrigin = previousOrigin;
        this.snapshot = snapshot;
    }

    /** Whether the thread is bound to a scope, or explicitly to none. */
    static boolean isBound() {
        return CURRENT.get() != null;
    }

    static @Nullable BranchScope currentScope() {
        ThreadBinding binding = CURRENT.get();
        return binding == null ? null : binding.scope;
    }

    static @Nullable ContextSnapshot currentSnapshot() {
        ThreadBinding binding = CURRENT.get();
        return binding == null ? null : binding.snapshot;
    }

    static @Nullable WeakReference<BranchScope> origin() {
        return STARTED_IN.get();
    }

    /**
     * Returns the scope in which this unbound thread was started, as long as that scope is open. The thread's writes
     * and calls would silently run outside that transaction. This check is cheap.
     */
    public static Optional<BranchScope> strayThreadOrigin() {
        if (currentScope() != null) {
            return Optional.empty();
        }
        WeakReference<BranchScope> origin = origin();
        BranchScope scope = origin == null ? null : origin.get();
        return scope == null || scope.branches().isSealed() ? Optional.empty() : Optional.of(scope);
    }

    static ThreadBinding push(
            @Nullable BranchScope scope,
            @Nullable WeakReference<BranchScope> origin,
            @Nullable ContextSnapshot snapshot) {
        ThreadBinding binding = new ThreadBinding(scope, CURRENT.get(), STARTED_IN.get(), snapshot);
        set(binding, origin);
        return binding;
    }

    /**
     * Binds the scope for a task of an executor that propagates the context of every task. The scope in which the
     * thread was started is then irrelevant, because each task carries its own.
     */
    static ThreadBinding pushTask(BranchScope scope, ContextSnapshot snapshot) {
        ThreadBinding previous = CURRENT.get();
        ThreadBinding binding =
                new ThreadBinding(scope, previous, previous == null ? null : STARTED_IN.get(), snapshot);
        set(binding, scope.weakReference());
        return binding;
    }

    /**
     * Binds the given scope, or none, for a library that sets and restores contexts in pairs, such as Micrometer's
     * context propagation. The thread's work in between is tracked as a propagated task.
     */
    public static void switchTo(@Nullable BranchScope target) {
        ThreadBinding current = CURRENT.get();
        if (currentScope() == target) {
            return;
        }
        if (current != null
                && current.boundByLibrary
                && target == (current.previous == null ? null : current.previous.scope)) {
            current.close();
            return;
        }
        ThreadBinding binding;
        if (target == null) {
            binding = push(null, null, null);
        } else {
            ContextSnapshot snapshot = ContextSnapshot.ofLibrary(target);
            snapshot.start();
            binding = push(target, target.weakReference(), snapshot);
        }
        binding.boundByLibrary = true;
    }

    private static void set(@Nullable ThreadBinding binding, @Nullable WeakReference<BranchScope> origin) {
        CommonPoolTasks.onBind(binding == null ? null : binding.scope);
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

    @Override
    public void close() {
        set(previous, previousOrigin);
        if (snapshot != null) {
            snapshot.end();
        }
    }
}
