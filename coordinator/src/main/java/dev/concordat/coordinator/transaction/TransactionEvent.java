package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.internal.EnumNames;
import org.jspecify.annotations.Nullable;

/** One event in a transaction's timeline, with its log time. */
public record TransactionEvent(
        LogTime at, Kind kind, @Nullable String detail) {

    /** The type of an event. */
    public enum Kind {
        BEGUN(true),
        BRANCH_ENLISTED(true),
        BRANCH_VOTED(true),
        CALL_REPORTED(false),
        SUSPENDED(false),
        RESUMED(false),
        TURN_CANCELLED(false),
        COMMIT_DECIDED(true),
        ABORT_DECIDED(true),
        BRANCH_ACKNOWLEDGED(true),
        BRANCH_HAZARD(false),
        RETRY_REQUESTED(false),
        BRANCH_RESOLVED(true),
        COMPLETED(true);

        private final boolean naturallyBounded;

        Kind(boolean naturallyBounded) {
            this.naturallyBounded = naturallyBounded;
        }

        public String wireName() {
            return EnumNames.wireForm(this);
        }

        /** Whether the protocol itself limits how often this event occurs in one transaction. */
        boolean isNaturallyBounded() {
            return naturallyBounded;
        }
    }
}
