package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;

/**
 * The reason why a transaction is rollback-only.
 *
 * @param reason short reason code
 * @param detail human-readable explanation
 */
public record AbortCause(String reason, String detail) {

    /**
     * Marks the detail of a refusal that a retry can avoid. It is part of the text, which coordinators and services of any
     * version forward.
     */
    public static final String SERIALIZATION_FAILURE = "serialization-failure: ";

    public AbortCause(AbortCode code, String detail) {
        this(code.wireName(), detail);
    }

    /** Returns the cause for a step that a retry of its call would see, and that a commit would then cancel. */
    public static AbortCause ofFailedCall(BranchId step) {
        return new AbortCause(
                AbortCode.FAILED_CALL,
                "a call failed after its step " + step
                        + " may have taken effect. Retry the whole saga, or let the callee fail inside the try");
    }
}
