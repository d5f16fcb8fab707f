package dev.concordat.participant.internal.transaction.context;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A request that may write, and that arrives outside global transactions. Its local transactions and statements have one caller. */
public final class PlainRequest {

    private static final ScopedLocal<PlainRequest> CURRENT = new ScopedLocal<>();

    private final Map<Class<?>, Object> attachments = new HashMap<>(2);

    private PlainRequest() {}

    /** Marks the current thread as serving a new request until the result is closed. */
    public static BranchScope.Binding begin() {
        return CURRENT.bind(new PlainRequest());
    }

    public static Optional<PlainRequest> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** The work of a global transaction also runs on other threads, so the request no longer knows its own effects. */
    static void onGlobalTransaction() {
        current().ifPresent(request -> request.attachments.clear());
    }

    /** Returns the state that a higher layer keeps for this request. */
    public <T> Optional<T> attachment(Class<T> type) {
        return Optional.ofNullable(type.cast(attachments.get(type)));
    }

    /** Replaces the state of that type, and returns the new one. */
    public <T> T attach(Class<T> type, T state) {
        attachments.put(type, state);
        return state;
    }
}
