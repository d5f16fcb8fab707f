package dev.concordat.participant.internal.context;

/**
 * The settings of the application context that a scope belongs to, for hooks that the whole JVM shares.
 *
 * @param strict whether work that would not be atomic is rejected instead of logged
 * @param joinsSubscriptions whether a Reactor subscription participates although the transaction does not block on it
 */
public record ScopePolicy(boolean strict, boolean joinsSubscriptions) {

    public static final ScopePolicy DEFAULT = new ScopePolicy(false, false);

    /** Whether the current thread is in a scope of an application in strict mode. */
    public static boolean isStrictScope() {
        BranchScope scope = ThreadBinding.currentScope();
        return scope != null && scope.policy().strict();
    }
}
