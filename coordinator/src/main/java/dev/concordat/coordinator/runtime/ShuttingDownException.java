package dev.concordat.coordinator.runtime;

/** This node ended a wait because it is shutting down. The request acquired nothing, and another node can serve it. */
public final class ShuttingDownException extends RuntimeException {

    ShuttingDownException() {
        super("this node is shutting down");
    }
}
