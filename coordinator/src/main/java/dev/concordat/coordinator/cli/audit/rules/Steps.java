package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionView;

/** Interprets the steps of a saga's view. */
public final class Steps {

    private Steps() {}

    public static boolean isStep(BranchView branch) {
        return BranchRequest.STEP.equals(branch.kind());
    }

    /** Whether the branch belongs to a failed turn that is being undone. No other branch of an undecided saga gets an order. */
    public static boolean isBeingUndone(TransactionView view, BranchView branch) {
        return view.decision() == null && (branch.lastError() != null || branch.waitsFor() != null);
    }

    /** Whether the decision or a failed turn cancels this step. Even a commit cancels a step without a vote. */
    public static boolean isToBeCancelled(TransactionView view, BranchView branch) {
        return isStep(branch)
                && (view.decision() == null
                        ? isBeingUndone(view, branch)
                        : view.decision().equals("abort") || branch.vote() == null);
    }
}
