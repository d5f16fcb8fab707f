package dev.concordat.participant.internal.support;

import org.jspecify.annotations.Nullable;

/** Marks a thread while the starter sends an HTTP request on it: one of its own, or one that has passed a client's hook. */
public final class OwnRequests implements AutoCloseable {

    private static final ThreadLocal<@Nullable OwnRequests> CURRENT = new ThreadLocal<>();

    private final @Nullable OwnRequests previous = CURRENT.get();

    private OwnRequests() {}

    /** Marks this thread until the result is closed. */
    public static OwnRequests begin() {
        OwnRequests mark = new OwnRequests();
        CURRENT.set(mark);
        return mark;
    }

    public static boolean isSending() {
        return CURRENT.get() != null;
    }

    @Override
    public void close() {
        CURRENT.set(previous);
    }
}
