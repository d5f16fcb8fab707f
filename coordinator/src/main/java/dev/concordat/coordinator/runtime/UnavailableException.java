package dev.concordat.coordinator.runtime;

import org.jspecify.annotations.Nullable;

/** The log could not accept the command, which had and will have no effect. Retry on this or another node. */
public sealed class UnavailableException extends RuntimeException permits LevelTooLowException {

    public UnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
