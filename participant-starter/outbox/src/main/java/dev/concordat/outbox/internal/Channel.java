package dev.concordat.outbox.internal;

import java.util.List;
import java.util.Map;

/** Publishes stored messages with the connection settings of one of the application's beans. */
public interface Channel {

    /** Returns the name under which messages are stored, which is derived from the bean's name. */
    String name();

    /**
     * Publishes messages to one destination, each lane in order, and reports every acknowledgement and failure. A failure ends
     * its lane. Calls are concurrent, and one that blocks must not block those for other destinations.
     *
     * @throws Exception if the broker is unreachable; what was reported before still counts
     */
    void publish(List<Message> messages, Receipts receipts) throws Exception;

    /** Returns the headers of a message as text. */
    Map<String, String> headers(Message message);

    /** Releases the connections that the channel has opened itself. It may be used again afterwards. */
    default void close() {}
}
