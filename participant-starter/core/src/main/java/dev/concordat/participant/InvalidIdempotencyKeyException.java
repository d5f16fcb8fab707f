package dev.concordat.participant;

import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Thrown before the work runs if its idempotency key is null, blank or longer than 255 characters. */
@ResponseStatus(HttpStatus.BAD_REQUEST)
public class InvalidIdempotencyKeyException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception. */
    public InvalidIdempotencyKeyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
