package dev.concordat.coordinator.log;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of an append is unknown: the entry may have been applied, may be applied later, or may never be. Never
 * report this as a failure. Query the outcome, or append the same commands again, which are idempotent.
 */
public final class LogIndeterminateException extends LogException {

    public LogIndeterminateException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
