package dev.concordat.coordinator.log;

import java.io.IOException;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Sends a request to the leader over the connections between nodes, without a log entry. Thread-safe.
 *
 * <p>Not promised: that the receiving node is still the leader, or that a request without a response did not arrive.
 */
public interface LeaderRelay {

    /** Sets the handler for requests from other nodes. It runs on a virtual thread per request and may block. */
    void serve(UnaryOperator<byte[]> handler);

    /**
     * Sends the request to the node that this node considers the leader, and returns the response.
     *
     * @param timeout at most 12 s
     * @throws IOException if no other node is known to be the leader, another node was elected meanwhile, or no
     *     response came in time
     */
    byte[] send(byte[] request, Duration timeout) throws IOException, InterruptedException;
}
