package dev.concordat.coordinator.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command is unknown: it may have been applied, may be applied later, or may never be. The caller must
 * not treat this as a failure. Commands are idempotent, so it may retry with the same content.
 */
public final class IndeterminateException extends RuntimeException {

    public IndeterminateException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
