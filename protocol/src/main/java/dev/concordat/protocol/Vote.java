package dev.concordat.protocol;

/** A participant's vote on its branch, sent before the decision, either on request or unsolicited. */
public enum Vote implements WireName {
    /** The branch is prepared and guaranteed to be able to commit. */
    PREPARED,
    /** The branch has nothing to commit and needs no further call. */
    READ_ONLY,
    /** The branch is permanently rolled back at the participant. */
    REFUSED;

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if no constant has that name
     */
    public static Vote fromWire(String name) {
        return WireName.find(values(), name);
    }
}
