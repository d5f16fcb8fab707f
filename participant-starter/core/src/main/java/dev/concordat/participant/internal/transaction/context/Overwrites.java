package dev.concordat.participant.internal.transaction.context;

/** Decides whether this thread's entities are protected against lost updates. */
public final class Overwrites {

    private static final ScopedLocal<Boolean> ALLOWED = new ScopedLocal<>();

    private Overwrites() {}

    /** Lets the last writer win until the result is closed. */
    public static BranchScope.Binding allow() {
        return ALLOWED.bind(true);
    }

    /** Only a called service's writes become visible later than its own code suggests. */
    public static boolean areRejectedIn(BranchScope scope) {
        return RequiresNew.isIncomingCall(scope) && !scope.isReadOnly() && ALLOWED.get() == null;
    }
}
