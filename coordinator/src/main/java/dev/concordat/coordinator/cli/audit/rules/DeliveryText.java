package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionView;

/** Describes the delivery of a decision to a branch, in the terms of runbook.md. */
final class DeliveryText {

    private DeliveryText() {}

    /** Describes the delivery's progress, as a fragment to append to a sentence. */
    static String progress(BranchView branch) {
        String attempts = " (state " + branch.state() + ", attempts: " + branch.attempts();
        String error = branch.lastError() == null ? "" : ", last error: " + branch.lastError();
        String next = branch.nextAttemptAt() == null ? "" : ", next attempt at " + branch.nextAttemptAt();
        return attempts + error + next + ")";
    }

    /** Whether the participant has acknowledged the decision. A branch that voted to refuse never does. */
    static boolean isAcknowledged(TransactionView view, BranchView branch) {
        boolean acknowledged = branch.acknowledgedAt() != null
                || (Boolean.TRUE.equals(view.summary()) && !"refused".equals(branch.vote()));
        return acknowledged
                && (branch.state().equals("committed") || branch.state().equals("aborted"));
    }

    /** Returns the acknowledgement time as a fragment to append to a sentence; empty if it is no longer stored. */
    static String acknowledgedAt(BranchView branch) {
        return branch.acknowledgedAt() == null ? "" : " at " + branch.acknowledgedAt();
    }

    /** Adds the next step to the text. */
    static Description describe(String text, TransactionView view, BranchView branch) {
        if (branch.waitsFor() != null) {
            return new Description(text, "This step is cancelled after branch " + branch.waitsFor() + " has ended:")
                    .withCommand("show", view.transaction());
        }
        if (branch.state().equals("hazard")) {
            return new Description(text, "See the participant's error and the next steps:")
                    .withCommand("show", view.transaction())
                    .withCause(branch.lastError());
        }
        if (branch.state().equals("resolved-by-operator")) {
            return new Description(
                    text,
                    "An operator resolved it; the decision is executed when the participant queries the"
                            + " outcome. No TCC handler runs.");
        }
        return new Description(
                        text,
                        "Start the participant if it is down, and fix the cause of the last error. Delivery is"
                                + " then retried automatically; to retry now:")
                .withCommand("retry", view.transaction())
                .withCause(branch.lastError());
    }
}
