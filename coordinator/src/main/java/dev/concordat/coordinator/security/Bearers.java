package dev.concordat.coordinator.security;

import org.jspecify.annotations.Nullable;

/** Identifies a caller by its bearer token. Implementations must be thread-safe. */
@FunctionalInterface
public interface Bearers {

    /**
     * Returns the principal that the token was issued to, or null if this source does not accept it.
     *
     * @throws UnprovenException if the token cannot be verified now
     */
    @Nullable
    Caller callerOf(String token);
}
