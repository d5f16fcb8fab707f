package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.Aborting;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.protocol.Decision;

/** Names the state of a step in a saga's terms: its work has committed long before its branch has. */
final class StepStates {

    private StepStates() {}

    static String of(GlobalTransaction saga, Branch step) {
        return switch (step.state()) {
            case COMMITTED -> "confirmed";
            case ABORTED -> "cancelled";
            case READ_ONLY -> "done";
            case HAZARD, RESOLVED -> step.state().wireName();
            case ENLISTED, PREPARED -> ofOpen(saga, step);
        };
    }

    /** The votes of steps arrive when their request ends, so a step of a suspended saga without a vote has failed. */
    private static String ofOpen(GlobalTransaction saga, Branch step) {
        if (saga instanceof Decided decided) {
            return step.orderAfter(decided.decision()) == Decision.COMMIT ? "confirming" : "cancelling";
        }
        Aborting cancelledTurn = saga instanceof Active active ? active.cancellation() : null;
        if (cancelledTurn != null && cancelledTurn.branches().find(step.id()) != null) {
            return "cancelling";
        }
        if (step.vote() != null) {
            return "done";
        }
        return saga instanceof Active active && active.suspendedAt() != null ? "failed" : "started";
    }
}
