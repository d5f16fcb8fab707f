package dev.concordat.protocol;

/** The decision to commit or abort a global transaction. Irrevocable once applied. */
public enum Decision implements WireName {
    /** Every branch commits. */
    COMMIT,
    /** Every branch rolls back. */
    ABORT;

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if no constant has that name
     */
    public static Decision fromWire(String name) {
        return WireName.find(values(), name);
    }
}
