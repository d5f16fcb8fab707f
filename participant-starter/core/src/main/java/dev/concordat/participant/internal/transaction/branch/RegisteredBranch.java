package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a branch as known to the context that assigned its id. The only transitions are from {@link Open} to one
 * of the other states.
 */
sealed interface RegisteredBranch {

    /**
     * Returns the participant that may have prepared the branch and must therefore receive an abort. Empty if there is
     * none or it is unknown.
     *
     * @param self the participant that owns the registry
     */
    default Optional<ParticipantName> mayBePreparedAt(ParticipantName self) {
        return Optional.empty();
    }

    /** A branch whose id is assigned and that has not ended. */
    record Open() implements RegisteredBranch {
        @Override
        public Optional<ParticipantName> mayBePreparedAt(ParticipantName self) {
            return Optional.of(self);
        }
    }

    /** A branch that has voted. */
    record Voted(ParticipantName participant, Vote vote) implements RegisteredBranch {
        @Override
        public Optional<ParticipantName> mayBePreparedAt(ParticipantName self) {
            return vote == Vote.READ_ONLY ? Optional.empty() : Optional.of(participant);
        }
    }

    /**
     * A local transaction whose work is required but missing, because it was rolled back or could not be prepared.
     *
     * @param reason short reason code
     * @param mayBePrepared whether it may have been prepared nevertheless, so that it must receive an abort
     */
    record Missing(LocalWork work, AbortCode reason, String cause, boolean mayBePrepared) implements RegisteredBranch {

        private static final String OTHER_TRY = ", or any external try after an external one";

        @Override
        public Optional<ParticipantName> mayBePreparedAt(ParticipantName self) {
            return mayBePrepared ? Optional.of(self) : Optional.empty();
        }

        /** Creates the state for work that the application rolled back. */
        static Missing rolledBack(LocalWork work) {
            return new Missing(work, AbortCode.ROLLED_BACK, work.describe() + " was rolled back", false);
        }

        /** Returns the text for the abort message; {@code note} is another problem that occurred in the meantime. */
        String describe(@Nullable String note) {
            String message = cause + (note == null ? "" : " (" + note + ")");
            return reason == AbortCode.ROLLED_BACK
                    ? "no exception that causes an abort was propagated, and no later attempt"
                            + " succeeded (only a retry library's counts" + (mayBePrepared ? OTHER_TRY : "")
                            + "). Let the exception propagate (a checked one needs"
                            + " rollbackFor), or give up atomicity for it with @ToleratesRollback: "
                            + message
                    : message;
        }
    }

    /** A local transaction that was rolled back and whose work is not required. */
    record RolledBack() implements RegisteredBranch {}

    /** A local transaction whose work is part of a held branch, which has the same id or another one. */
    record Joined() implements RegisteredBranch {}

    /** A call that has returned and whose branches are registered under their own ids. */
    record Responded() implements RegisteredBranch {}

    /**
     * A branch of a failed call, or of work that was retried. A commit never lists it, so it ends through its
     * participant's inquiry at the latest. An abort lists it.
     */
    record LeftOut(ParticipantName participant) implements RegisteredBranch {
        @Override
        public Optional<ParticipantName> mayBePreparedAt(ParticipantName self) {
            return Optional.of(participant);
        }
    }

    /** A call that ended without a usable response, so it is unknown whether it prepared any work. */
    record Lost(@Nullable ParticipantName participant, boolean abandoned) implements RegisteredBranch {
        @Override
        public Optional<ParticipantName> mayBePreparedAt(ParticipantName self) {
            return Optional.ofNullable(participant);
        }
    }
}
