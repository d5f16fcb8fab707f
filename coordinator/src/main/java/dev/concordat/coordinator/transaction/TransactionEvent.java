package dev.concordat.coordinator.transaction;

import org.jspecify.annotations.Nullable;

/** One event in a transaction's timeline, with its log time. */
public record TransactionEvent(
        LogTime at, Kind kind, @Nullable String detail) {

    /** The type of an event. */
    public enum Kind {
        BEGUN("begun", true),
        BRANCH_ENLISTED("branch-enlisted", true),
        BRANCH_VOTED("branch-voted", true),
        SUSPENDED("suspended", false),
        RESUMED("resumed", false),
        COMMIT_DECIDED("commit-decided", true),
        ABORT_DECIDED("abort-decided", true),
        BRANCH_ACKNOWLEDGED("branch-acknowledged", true),
        BRANCH_HAZARD("branch-hazard", false),
        RETRY_REQUESTED("retry-requested", false),
        BRANCH_RESOLVED("branch-resolved", true),
        COMPLETED("completed", true);

        private final String wireName;
        private final boolean naturallyBounded;

        Kind(String wireName, boolean naturallyBounded) {
            this.wireName = wireName;
            this.naturallyBounded = naturallyBounded;
        }

        public String wireName() {
            return wireName;
        }

        /** Whether the protocol itself limits how often this event occurs in one transaction. */
        boolean isNaturallyBounded() {
            return naturallyBounded;
        }
    }
}
