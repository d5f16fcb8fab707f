package dev.concordat.coordinator.log;

import org.jspecify.annotations.Nullable;

/** A log call ended without a result. The two subclasses differ in what a retry means. */
public abstract sealed class LogException extends RuntimeException
        permits LogRefusedException, LogIndeterminateException {

    LogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
