package dev.concordat.coordinator.runtime;

import org.jspecify.annotations.Nullable;

/** The log could not accept the command, which had and will have no effect. Retry on this or another node. */
public final class UnavailableException extends RuntimeException {

    public UnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
