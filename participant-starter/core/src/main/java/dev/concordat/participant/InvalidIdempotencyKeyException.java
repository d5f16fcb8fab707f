package dev.concordat.participant;

import org.jspecify.annotations.Nullable;

/** Thrown before the work runs if its idempotency key is null, blank or longer than 255 characters. */
public class InvalidIdempotencyKeyException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception. */
    public InvalidIdempotencyKeyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
