package dev.concordat.participant.internal.transaction.context;

/** Decides whether this thread's statements are protected against lost updates. */
public final class Overwrites {

    private static final ScopedLocal<Boolean> ALLOWED = new ScopedLocal<>();

    private Overwrites() {}

    /** Lets the last writer win until the result is closed. */
    public static BranchScope.Binding allow() {
        return ALLOWED.bind(true);
    }

    public static boolean areAllowed() {
        return ALLOWED.get() != null;
    }
}
