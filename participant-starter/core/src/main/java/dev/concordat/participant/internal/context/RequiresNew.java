package dev.concordat.participant.internal.context;

import org.jspecify.annotations.Nullable;

/**
 * Whether the local transaction that begins now was asked for as {@code REQUIRES_NEW}: Spring does not tell that to those who
 * listen to its transaction managers, so whoever knows says it here.
 */
public final class RequiresNew {

    private static final ThreadLocal<@Nullable BranchScope> ASKED_IN = new ThreadLocal<>();

    private RequiresNew() {}

    /**
     * Until the result is closed, what begins is to be independent of the scope that this thread is in now. One that only
     * begins after this belongs to the same method, and its work is that method's.
     */
    public static Asked isAsked() {
        return set(BranchScope.current().orElse(null));
    }

    /** Until the result is closed, nothing is said: the transaction has begun, and others that begin in it are not it. */
    public static Asked isNotAsked() {
        return set(null);
    }

    private static Asked set(@Nullable BranchScope scope) {
        BranchScope before = ASKED_IN.get();
        put(scope);
        return () -> put(before);
    }

    private static void put(@Nullable BranchScope scope) {
        if (scope == null) {
            ASKED_IN.remove();
        } else {
            ASKED_IN.set(scope);
        }
    }

    static boolean isAskedIn(@Nullable BranchScope scope) {
        return scope != null && ASKED_IN.get() == scope;
    }

    /**
     * Whether the scope is that of a call which this service answers: how its methods are declared is not its caller's doing,
     * who has made the call a part of the whole.
     */
    public static boolean isOfCall(@Nullable BranchScope scope) {
        return scope != null && scope.book().own().isPresent();
    }

    /** To be closed on the thread that made it. */
    @FunctionalInterface
    public interface Asked extends AutoCloseable {
        @Override
        void close();
    }
}
