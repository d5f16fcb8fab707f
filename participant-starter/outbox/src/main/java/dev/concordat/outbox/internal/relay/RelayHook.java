package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import java.util.List;

/** Lets the test kit observe or replace the brokers. */
public interface RelayHook {

    /** The behaviour without the test kit. */
    RelayHook NONE = new RelayHook() {};

    /** Returns the name under which this application stores and publishes messages. */
    default String owner(String participant) {
        return participant;
    }

    /** Whether {@link #publish} contacts no broker. It then receives the messages of all destinations in sequence. */
    default boolean replacesBrokers() {
        return false;
    }

    /** Receives messages in their stored order, before their destinations are published concurrently. */
    default void beforePublish(List<Message> messages) {}

    /** Publishes a batch as {@link Channel#publish} does. */
    default void publish(Channel channel, List<Message> messages, Receipts receipts) throws Exception {
        channel.publish(messages, receipts);
    }
}
