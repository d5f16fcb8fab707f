package dev.concordat.protocol;

/** The response to a participant's inquiry about a branch in doubt. */
public enum Outcome implements WireName {
    /** The branch must commit. */
    COMMIT,
    /** The branch must roll back. */
    ABORT,
    /** Nothing is decided yet; the participant queries again later. */
    PENDING;

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if no constant has that name
     */
    public static Outcome fromWire(String name) {
        return WireName.find(values(), name);
    }
}
