package dev.concordat.coordinator.log;

import org.jspecify.annotations.Nullable;

/**
 * Stops the node immediately, without a graceful shutdown. Used when its log or state can no longer be trusted, so that
 * it sends no further response (R9).
 */
@FunctionalInterface
public interface Halt {

    /** Exit code of a process whose log cannot be written, read or applied. */
    int EXIT_CODE = 2;

    /**
     * Stops the node. Callers must act as if this did not return, although a test implementation may.
     *
     * @param reason the explanation for the operator
     */
    void halt(String reason, @Nullable Throwable cause);
}
