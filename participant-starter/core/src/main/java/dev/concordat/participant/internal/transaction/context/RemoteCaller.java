package dev.concordat.participant.internal.transaction.context;

/** Marks a thread that serves a gRPC or Dubbo call, which would otherwise look like the application's own work. */
public final class RemoteCaller {

    private static final ScopedLocal<Boolean> SERVED = new ScopedLocal<>();

    private RemoteCaller() {}

    /** Marks the thread until the result is closed. */
    public static BranchScope.Binding bind() {
        return SERVED.bind(true);
    }

    public static boolean isPresent() {
        return SERVED.get() != null;
    }
}
