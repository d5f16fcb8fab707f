package dev.concordat.coordinator.runtime;

/** A command that would start new work was rejected because disk space or memory is low. Nothing was decided. */
public final class InsufficientSpaceException extends RuntimeException {

    public InsufficientSpaceException(String message) {
        super(message, null, false, false);
    }
}
