package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.internal.EnumNames;

/**
 * An operator's record of the actual outcome of a branch that could never acknowledge.
 *
 * @param outcome the outcome that the operator found at the participant
 * @param operator the operator's name
 */
public record Resolution(VerifiedOutcome outcome, String reason, String operator) {

    /** The outcome of the branch, as verified by the operator. */
    public enum VerifiedOutcome {
        COMMITTED,
        ABORTED;

        public String wireName() {
            return EnumNames.wireForm(this);
        }
    }
}
