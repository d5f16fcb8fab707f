package dev.concordat.participant.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.transaction.context.CancelReasons;
import dev.concordat.participant.internal.transaction.context.TccCalls;

/**
 * The branch whose try, confirm or cancel method is running on the current thread.
 *
 * @param branch the branch's key; a new one for each call outside a global transaction
 */
public record TccContext(BranchKey branch) {

    /**
     * Returns the context of the running method.
     *
     * @throws IllegalStateException if no try, confirm or cancel method is running on this thread
     */
    public static TccContext current() {
        return new TccContext(TccCalls.current()
                .orElseThrow(() -> new IllegalStateException(
                        "No method of a @TccBranch is running on this thread. Call the try method through its bean, not through 'this'."
                                + " In a unit test, open the test kit's MockTccContext")));
    }

    /** Returns {@code transaction:branch}, which is the same for the try and every attempt to confirm or cancel it. */
    public String idempotencyKey() {
        return branch.transaction() + ":" + branch.branch();
    }

    /**
     * Returns why the running cancel handler was called. It may query the coordinators. If they do not respond, it throws, and the
     * handler is retried.
     *
     * @throws IllegalStateException if this branch's cancel handler is not running on this thread
     */
    public CancelReason cancelReason() {
        return CancelReasons.find(branch)
                .orElseThrow(
                        () -> new IllegalStateException(
                                "Only the cancel method of a @TccBranch has a cancel reason. Read it in that method, on its thread"));
    }
}
