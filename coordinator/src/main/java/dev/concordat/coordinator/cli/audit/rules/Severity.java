package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.internal.EnumNames;

/** The severity of a finding, from harmless to worst. */
public enum Severity {
    /** Informational, such as something that could not be checked. */
    NOTE,
    /** A branch has been waiting briefly for a decision or its delivery, which is normal in a busy system. */
    IN_DOUBT,
    /** Needs attention: a branch has been in doubt for a long time, or a database does not meet the requirements. */
    WARNING,
    /** A guarantee is violated, or the evidence is contradictory. */
    VIOLATION;

    /** Returns the name used in reports. */
    public String wireName() {
        return EnumNames.wireForm(this);
    }
}
