package dev.concordat.protocol;

/**
 * The header {@value #NAME} of an abort request (contract.md 2). With it, the initiator states that no coordinator has accepted a
 * commit request of the transaction, and that it will send none. A log that is younger than the transaction cannot know that.
 */
public final class CommitHeader {

    /** Name of the header. */
    public static final String NAME = "Concordat-Commit";

    /** Its only value. */
    public static final String RULED_OUT = "ruled-out";

    private CommitHeader() {}
}
