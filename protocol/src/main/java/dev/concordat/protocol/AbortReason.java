package dev.concordat.protocol;

/** The reason why a transaction was aborted. */
public enum AbortReason implements WireName {
    /** A participant voted to refuse. */
    VOTE_REFUSED("vote-refused"),
    /** A participant had no instance, could not be connected to, or its circuit was open. */
    PARTICIPANT_UNREACHABLE("participant-unreachable"),
    /** A participant was reached, but returned no usable vote in time. */
    PREPARE_TIMEOUT("prepare-timeout"),
    /** The transaction was begun and not committed before its deadline. */
    DEADLINE_PASSED("deadline-passed"),
    /** A caller requested the abort. */
    REQUESTED("requested"),
    /** A participant's timeout expired for a transaction that the coordinator did not know. */
    IN_DOUBT_INQUIRY("in-doubt-inquiry"),
    /** The transaction was chosen as the victim of a deadlock. */
    DEADLOCK("deadlock");

    private final String wireName;

    AbortReason(String wireName) {
        this.wireName = wireName;
    }

    @Override
    public String wireName() {
        return wireName;
    }

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if no constant has that name
     */
    public static AbortReason fromWire(String name) {
        return WireName.find(values(), name);
    }
}
