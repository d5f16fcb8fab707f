package dev.concordat.protocol;

/** A participant's response to a commit. */
public enum CommitResult implements WireName {
    /** Committed, now or before. */
    DONE,
    /** The commit is not possible now; the coordinator retries. */
    RETRY,
    /** Heuristic outcome: the participant cannot prove that the branch was prepared there (R6). */
    HAZARD;

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if no constant has that name
     */
    public static CommitResult fromWire(String name) {
        return WireName.find(values(), name);
    }
}
