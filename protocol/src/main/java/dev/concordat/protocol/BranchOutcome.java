package dev.concordat.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Wire record: the coordinator's response to one {@link Inquiry}.
 *
 * @param outcome wire form of an {@link Outcome}
 * @param forgottenBy the cluster's id if it has no record of the transaction and can never decide it again, so that the
 *     participant's evidence is no longer needed. Absent otherwise
 * @param resolved true if an operator has resolved the branch, so that its TCC handler must not run. Absent otherwise
 */
public record BranchOutcome(
        String transaction,
        String branch,
        String outcome,
        @Nullable String forgottenBy,
        @Nullable Boolean resolved) {

    /** An outcome of a transaction that is not reported as forgotten. */
    public BranchOutcome(String transaction, String branch, String outcome) {
        this(transaction, branch, outcome, null, null);
    }
}
