package dev.concordat.coordinator.runtime;

import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.util.function.BooleanSupplier;

/** Serves the long polls through which instances receive their orders. Any node serves them. Thread-safe. */
public interface Polls {

    /**
     * Processes the reported results, and blocks until there is an order or the timeout has passed. May return earlier
     * without an order.
     *
     * @param consents whether the instance accepts the orders of cuts
     * @param isClosed whether the client has closed its connection; evaluated on the calling thread
     * @throws UnavailableException if no leader can be reached, or this node is stopping
     * @throws OverloadedException if this node has reached its limit of open polls
     */
    PollResponse poll(PollRequest request, boolean consents, BooleanSupplier isClosed);

    /** Returns the number of polls that are open at this node. */
    int openCount();

    /** Whether this node has reached its limit of open polls. */
    boolean isFull();
}
