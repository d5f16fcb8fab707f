package dev.concordat.protocol;

import dev.concordat.protocol.internal.EnumNames;

/** When a participant prepares the local transactions of a call. */
public enum PrepareMode {
    /** When the call returns: the response carries the vote, and nothing stays open. */
    ON_RETURN,
    /** When the coordinator requests the vote: the local transaction stays open, and later calls continue in it. */
    ON_REQUEST;

    /** The form used in headers and properties. */
    public String wireName() {
        return EnumNames.wireForm(this);
    }
}
