package dev.concordat.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Wire record: the coordinator's response to one {@link Inquiry}.
 *
 * @param outcome wire form of an {@link Outcome}
 * @param forgottenBy the cluster's id if it has no record of the transaction and can never decide it again, so that the
 *     participant's evidence is no longer needed. Absent otherwise
 * @param resolved true if an operator has resolved the branch, so that its TCC handler must not run. Absent otherwise
 * @param cause why the outcome is abort, if the request has the parameter {@value CancelCause#PARAMETER} and the cause is known
 */
public record BranchOutcome(
        String transaction,
        String branch,
        String outcome,
        @Nullable String forgottenBy,
        @Nullable Boolean resolved,
        @Nullable CancelCause cause) {

    /** An outcome without a cause. */
    public BranchOutcome(
            String transaction,
            String branch,
            String outcome,
            @Nullable String forgottenBy,
            @Nullable Boolean resolved) {
        this(transaction, branch, outcome, forgottenBy, resolved, null);
    }

    /** An outcome of a transaction that is not reported as forgotten. */
    public BranchOutcome(String transaction, String branch, String outcome) {
        this(transaction, branch, outcome, null, null);
    }
}
