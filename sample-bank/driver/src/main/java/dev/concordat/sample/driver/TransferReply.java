package dev.concordat.sample.driver;

/** The result of one attempt of a transfer, as seen by the client. */
public sealed interface TransferReply {

    /**
     * The transfer is committed.
     *
     * @param transaction the global transaction id
     */
    record Acknowledged(String transaction) implements TransferReply {}

    /** The transfer was rejected permanently, for insufficient funds. */
    record Refused() implements TransferReply {}

    /** The transfer was aborted and has no effect. The client may try a new transfer. */
    record Aborted() implements TransferReply {}

    /**
     * The outcome is not known yet, so the client must retry with the same key.
     *
     * @param detail the error or unexpected response
     */
    record Unsettled(String detail) implements TransferReply {}
}
