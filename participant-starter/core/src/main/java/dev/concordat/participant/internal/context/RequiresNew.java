package dev.concordat.participant.internal.context;

import org.jspecify.annotations.Nullable;

/**
 * Records on the thread that the local transaction about to begin is declared {@code REQUIRES_NEW}. Spring does not
 * pass the propagation behavior to transaction execution listeners, so an interceptor records it here.
 */
public final class RequiresNew {

    private static final ScopedLocal<BranchScope> REQUESTED_IN = new ScopedLocal<>();

    private RequiresNew() {}

    /**
     * Marks transactions that begin before the result is closed as independent of the thread's current scope. A scope
     * that begins after this call belongs to the same method, so the method's work stays part of it.
     */
    public static BranchScope.Binding mark() {
        return REQUESTED_IN.bind(BranchScope.current().orElse(null));
    }

    /**
     * Clears the mark until the result is closed. The marked transaction has begun, and the mark must not apply to
     * others that begin inside it.
     */
    public static BranchScope.Binding clearMark() {
        return REQUESTED_IN.bind(null);
    }

    static boolean isRequestedIn(@Nullable BranchScope scope) {
        return scope != null && REQUESTED_IN.get() == scope;
    }

    /**
     * Returns whether the scope belongs to an incoming call. The caller has made that call part of its transaction, and
     * has no control over how this service declares its methods.
     */
    public static boolean isIncomingCall(@Nullable BranchScope scope) {
        return scope != null && scope.branches().ownBranch().isPresent();
    }
}
