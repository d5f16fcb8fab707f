package dev.concordat.coordinator.security;

import org.jspecify.annotations.Nullable;

/** Identifies a caller by its bearer token. Implementations must be thread-safe. */
@FunctionalInterface
public interface TokenAuthenticator {

    /**
     * Returns the principal that the token was issued to, or null if this source does not accept it.
     *
     * @throws TokenUnverifiableException if the token cannot be verified now
     */
    @Nullable
    Caller authenticate(String token);
}
