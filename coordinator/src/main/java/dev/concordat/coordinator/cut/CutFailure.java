package dev.concordat.coordinator.cut;

/**
 * Why there is no cut.
 *
 * @param reason the cause and the remedy, for the reader
 * @param temporary whether the leader tries again while the request may still wait
 */
record CutFailure(String reason, boolean temporary) implements CutCheck.Result, CutPlan.Step {

    static final CutFailure LEADER_CHANGED = permanent("The coordinators' leader changed during the cut: try again.");

    static CutFailure permanent(String reason) {
        return new CutFailure(reason, false);
    }

    static CutFailure retryable(String reason) {
        return new CutFailure(reason, true);
    }
}
