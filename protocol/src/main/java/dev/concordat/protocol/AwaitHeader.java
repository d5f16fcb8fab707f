package dev.concordat.protocol;

import java.time.Duration;

/** The request header {@value #NAME}, which makes a commit wait briefly for its branches (contract.md 2). */
public final class AwaitHeader {

    /** Name of the header. */
    public static final String NAME = "Concordat-Await";

    /** Its only value. */
    public static final String COMPLETION = "completion";

    /**
     * The longest time that a commit waits for its branches, from its start. A client that gets no response for half a
     * second tries another node.
     */
    public static final Duration LONGEST = Duration.ofMillis(400);

    private AwaitHeader() {}
}
