package dev.concordat.coordinator.security;

/** Thrown when a token cannot be verified at the moment. The request is rejected, and the caller may retry. */
public final class TokenUnverifiableException extends RuntimeException {

    /**
     * Creates the exception.
     *
     * @param message the reason, as a clause without secrets
     */
    public TokenUnverifiableException(String message, Throwable cause) {
        super(message, cause);
    }
}
