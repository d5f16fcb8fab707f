package dev.concordat.participant.internal.transaction.context;

/** Marks a call that a graceful shutdown treats like one that was already running: it may begin a conversation, and is awaited. */
public final class ServedDuringShutdown implements ScopeExtension {

    private ServedDuringShutdown() {}

    public static void mark(BranchScope scope) {
        scope.extend(new ServedDuringShutdown());
    }

    public static boolean isMarked(BranchScope scope) {
        return scope.extension(ServedDuringShutdown.class).isPresent();
    }
}
