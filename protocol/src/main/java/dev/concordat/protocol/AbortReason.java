package dev.concordat.protocol;

/** The reason why a transaction was aborted. */
public enum AbortReason implements WireName {
    /** A participant voted to refuse. */
    VOTE_REFUSED,
    /** A participant had no instance, could not be connected to, or its circuit was open. */
    PARTICIPANT_UNREACHABLE,
    /** A participant was reached, but returned no usable vote in time. */
    PREPARE_TIMEOUT,
    /** The transaction was begun and not committed before its deadline. */
    DEADLINE_PASSED,
    /** A caller requested the abort. */
    REQUESTED,
    /** A participant's timeout expired for a transaction that the coordinator did not know. */
    IN_DOUBT_INQUIRY,
    /** The transaction was chosen as the victim of a deadlock. */
    DEADLOCK;

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if no constant has that name
     */
    public static AbortReason fromWire(String name) {
        return WireName.find(values(), name);
    }
}
