package dev.concordat.coordinator.runtime;

/** A command that would start new work was rejected because disk space or memory is low. Nothing was decided. */
public final class InsufficientSpaceException extends RuntimeException {

    private final boolean onAllDisks;

    /** Creates the exception for a shortage that may pass, as transactions finish or leadership moves. */
    public InsufficientSpaceException(String message) {
        this(message, false);
    }

    private InsufficientSpaceException(String message, boolean onAllDisks) {
        super(message, null, false, false);
        this.onAllDisks = onAllDisks;
    }

    static InsufficientSpaceException onAllDisks(String message) {
        return new InsufficientSpaceException(message, true);
    }

    /** Whether no node that could lead has enough disk space, so that a retry on any node would be rejected too. */
    public boolean isOnAllDisks() {
        return onAllDisks;
    }
}
