package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;

/** Decides which inquiries a state can resolve, and which need a log entry first (protocol.md: Asking). Pure. */
final class InquiryChecks {

    private InquiryChecks() {}

    /** Returns the outcome that follows from the state alone. */
    static Outcome outcome(CoordinatorState state, BranchInquiry inquiry) {
        return state.outcomeOf(inquiry.transaction(), inquiry.branch(), inquiry.participant());
    }

    /**
     * Whether log time must be advanced before it is used to check an id's age. Log time does not advance while nothing
     * is written.
     *
     * @param wallMillis this node's clock
     */
    static boolean needsTimeAdvance(CoordinatorState state, List<BranchInquiry> inquiries, long wallMillis) {
        return inquiries.stream().anyMatch(inquiry -> isForgottenByWallClock(state, inquiry.transaction(), wallMillis));
    }

    /** Whether the id is forgotten by this node's clock, but not yet by log time. */
    private static boolean isForgottenByWallClock(CoordinatorState state, TransactionId id, long wallMillis) {
        Duration age = Duration.ofMillis(wallMillis - id.createdAtMillis());
        return state.table().find(id) == null
                && !state.isForgotten(id)
                && !state.isLost(id)
                && age.compareTo(state.policy().maxLifetime()) > 0;
    }

    /** Whether the outcome needs a log entry, because the transaction is unknown and the branch has waited too long. */
    static boolean needsEntry(CoordinatorState state, BranchInquiry inquiry) {
        return inquiry.expired()
                && outcome(state, inquiry) == Outcome.PENDING
                && !state.isLost(inquiry.transaction())
                && state.table().find(inquiry.transaction()) == null;
    }
}
