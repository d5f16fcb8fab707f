package dev.concordat.coordinator.runtime;

/** A request was rejected because a load limit is reached. Nothing was decided, and the caller may retry later. */
public final class OverloadedException extends RuntimeException {

    public OverloadedException(String message) {
        // No stack trace: this is thrown by the thousand under overload, and the message identifies the source.
        super(message, null, false, false);
    }
}
