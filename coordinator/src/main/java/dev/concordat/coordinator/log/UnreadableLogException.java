package dev.concordat.coordinator.log;

import org.jspecify.annotations.Nullable;

/**
 * An entry or a snapshot cannot be read, because it is damaged or was written by a newer version. Skipping it would
 * make this node diverge from the others (S18), so this exception halts the node if it occurs while applying.
 */
public class UnreadableLogException extends RuntimeException {

    public UnreadableLogException(String message) {
        this(message, null);
    }

    public UnreadableLogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
