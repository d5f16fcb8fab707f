package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.internal.EnumNames;

/** The phase of a transaction, as shown to users. */
public enum Status {
    ACTIVE,
    COMMITTING,
    COMMITTED,
    ABORTING,
    ABORTED;

    public String wireName() {
        return EnumNames.wireForm(this);
    }

    /**
     * Reads the wire form.
     *
     * @throws IllegalArgumentException if there is no such status
     */
    public static Status fromWire(String name) {
        for (Status status : values()) {
            if (status.wireName().equals(name)) {
                return status;
            }
        }
        throw new IllegalArgumentException(
                "'" + name + "' is none of active, committing, committed, aborting, aborted");
    }
}
