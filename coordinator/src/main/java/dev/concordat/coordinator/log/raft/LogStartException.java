package dev.concordat.coordinator.log.raft;

import org.jspecify.annotations.Nullable;

/** The log cannot be opened. The message gives the reason and the remedy. */
public final class LogStartException extends RuntimeException {

    LogStartException(String message) {
        this(message, null);
    }

    LogStartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
