package dev.concordat.coordinator.transaction;

/** The state of a branch, as known to the coordinator. */
public enum BranchState {
    /** Enlisted, and has not voted yet. */
    ENLISTED("enlisted"),
    /** Voted prepared, and is waiting for the decision or has not acknowledged it. */
    PREPARED("prepared"),
    /** Has nothing to commit. */
    READ_ONLY("read-only"),
    /** Acknowledged the commit. */
    COMMITTED("committed"),
    /** Acknowledged the abort, or refused. */
    ABORTED("aborted"),
    /** Heuristic outcome: the participant cannot prove how the branch ended. Requires an operator. */
    HAZARD("hazard"),
    /** Resolved manually by an operator. */
    RESOLVED("resolved-by-operator");

    private final String wireName;

    BranchState(String wireName) {
        this.wireName = wireName;
    }

    public String wireName() {
        return wireName;
    }
}
