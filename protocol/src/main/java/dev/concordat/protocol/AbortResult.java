package dev.concordat.protocol;

/** A participant's response to an abort. */
public enum AbortResult implements WireName {
    /** The branch is rolled back, or recorded as aborted so that late work is rejected. */
    DONE,
    /** The abort is not possible now; the coordinator retries. */
    RETRY,
    /** A saga's step cannot be cancelled; earlier steps wait for an operator. For other branches, same as a retry. */
    HAZARD;

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if no constant has that name
     */
    public static AbortResult fromWire(String name) {
        return WireName.find(values(), name);
    }
}
