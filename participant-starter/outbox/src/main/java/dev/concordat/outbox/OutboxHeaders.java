package dev.concordat.outbox;

/** The headers that the outbox adds to a message. */
public final class OutboxHeaders {

    /**
     * The name of the header, or JMS property, with the message's unique id. A message that is published more than once
     * keeps its id, so consumers can drop duplicates.
     */
    public static final String MESSAGE_ID = "concordat_message_id";

    private OutboxHeaders() {}
}
