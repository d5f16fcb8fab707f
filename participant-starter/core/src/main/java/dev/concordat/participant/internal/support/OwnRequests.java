package dev.concordat.participant.internal.support;

/**
 * Marks a thread whose HTTP requests need no check for a missing hook: the starter's own requests, a call that passes a
 * client's hook, and the requests that authenticate either. Close a mark on the thread that created it.
 */
public final class OwnRequests implements AutoCloseable {

    private static final ThreadLocal<Boolean> SENDING = ThreadLocal.withInitial(() -> false);

    private final boolean previous = isSending();

    private OwnRequests(boolean sending) {
        SENDING.set(sending);
    }

    /** Marks this thread until the result is closed. */
    public static OwnRequests begin() {
        return new OwnRequests(true);
    }

    /** Removes this thread's mark until the result is closed. */
    public static OwnRequests suspend() {
        return new OwnRequests(false);
    }

    public static boolean isSending() {
        return SENDING.get();
    }

    @Override
    public void close() {
        SENDING.set(previous);
    }
}
