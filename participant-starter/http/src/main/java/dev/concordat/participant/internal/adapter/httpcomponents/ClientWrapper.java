package dev.concordat.participant.internal.adapter.httpcomponents;

import org.jspecify.annotations.Nullable;

/**
 * Wraps the bean of an Apache client, and marks its requests as hooked. Such a client queries the proxy selector before it runs
 * the starter's handlers.
 */
public interface ClientWrapper {

    Object delegate();

    /** Returns the wrapped client, or else the argument. */
    static @Nullable Object unwrap(@Nullable Object client) {
        return client instanceof ClientWrapper wrapper ? wrapper.delegate() : client;
    }
}
