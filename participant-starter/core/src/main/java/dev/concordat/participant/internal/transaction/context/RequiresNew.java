package dev.concordat.participant.internal.transaction.context;

import org.jspecify.annotations.Nullable;

/**
 * Records on the thread that the local transaction about to begin is declared {@code REQUIRES_NEW}. Spring does not
 * pass the propagation behavior to transaction execution listeners, so an interceptor records it here.
 */
public final class RequiresNew {

    private static final ScopedLocal<BranchScope> REQUESTED_IN = new ScopedLocal<>();

    /** The values of {@code concordat.participant.requires-new}. */
    public enum Mode {
        /** The transaction commits immediately and survives an abort. */
        INDEPENDENT,
        /** The transaction is part of the global one. Its own rollback undoes only its work. */
        JOIN
    }

    /** What happens to a write in such a transaction. */
    public enum Writes {
        ALLOWED,
        REFUSED
    }

    /**
     * How one local transaction relates to the global one.
     *
     * @param independent whether it commits immediately
     * @param optional whether the global transaction can commit after its rollback, as after that to a savepoint
     */
    public record Treatment(boolean independent, boolean optional, Writes writes) {

        /** Returns the treatment of a transaction that the setting does not concern. */
        static Treatment fixed(boolean independent) {
            return new Treatment(independent, false, Writes.ALLOWED);
        }
    }

    private RequiresNew() {}

    /** Applies the service's settings; {@code independentByDefault} holds where nothing can be written. */
    static Treatment treatmentIn(BranchScope scope, boolean independentByDefault) {
        Mode mode = scope.policy().requiresNew();
        if (scope.snapshot().isPresent() || (mode == null && scope.isReadOnly())) {
            return Treatment.fixed(independentByDefault);
        }
        if (mode != null) {
            return new Treatment(mode == Mode.INDEPENDENT, mode == Mode.JOIN, Writes.ALLOWED);
        }
        return new Treatment(true, false, Writes.REFUSED);
    }

    /** Whether a {@code REQUIRES_NEW} method that is called outside a local transaction commits independently. */
    public static boolean isIndependentIn(@Nullable BranchScope scope) {
        return scope != null && treatmentIn(scope, !isIncomingCall(scope)).independent();
    }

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

    public static boolean isRequestedIn(@Nullable BranchScope scope) {
        return scope != null && REQUESTED_IN.get() == scope;
    }

    static boolean isIncomingCall(BranchScope scope) {
        return scope.branches().ownBranch().isPresent();
    }
}
