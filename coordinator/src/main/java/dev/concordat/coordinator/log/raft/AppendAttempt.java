package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.LogRefusedException.Reason;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.jspecify.annotations.Nullable;

/**
 * The result of sending an entry once to one node. The three kinds must not be confused: a result that is not certainly
 * committed or refused is {@link Unknown}.
 */
sealed interface AppendAttempt {

    /** The entry is committed, and applied on the leader. */
    record Succeeded() implements AppendAttempt {}

    /** The entry is certainly not in any log. */
    record Refused(Reason reason, String message) implements AppendAttempt {}

    /** The entry may be in a log, and may still be applied. */
    record Unknown(@Nullable Throwable cause) implements AppendAttempt {}

    /**
     * Classifies a node's reply.
     *
     * @param reachedLog whether the entry may have been in that node's log when it replied
     */
    static AppendAttempt of(RaftClientReply reply, boolean reachedLog) {
        return reply.isSuccess() ? new Succeeded() : of(reply.getException(), reachedLog);
    }

    /** Classifies a failure. Ratis returns some failures in the reply and throws others. */
    static AppendAttempt of(@Nullable Throwable failure, boolean reachedLog) {
        return switch (failure) {
            // Always thrown before the entry is appended.
            case LeaderNotReadyException rejection -> new Refused(Reason.NOT_READY, message(rejection));
            case LeaderSteppingDownException rejection -> new Refused(Reason.NOT_READY, message(rejection));
            case ServerNotReadyException rejection -> new Refused(Reason.NOT_READY, message(rejection));
            case GroupMismatchException rejection -> new Refused(Reason.UNAVAILABLE, message(rejection));
            // Our state machine rejected the entry. It never fails a request once the entry is in the log.
            case StateMachineException rejection -> refused(rejection);
            // Can be thrown before or after the entry is appended.
            case NotLeaderException ambiguous ->
                reachedLog ? new Unknown(ambiguous) : new Refused(Reason.NO_LEADER, message(ambiguous));
            case ResourceUnavailableException ambiguous ->
                reachedLog ? new Unknown(ambiguous) : new Refused(Reason.OVERLOADED, message(ambiguous));
            case null -> new Unknown(null);
            case Throwable unknown -> new Unknown(unknown);
        };
    }

    private static Refused refused(StateMachineException rejection) {
        if (message(rejection).startsWith(LeaderNotReadyException.class.getName())) {
            return new Refused(Reason.NOT_READY, "the leader has not yet compared its clock with a majority");
        }
        @Nullable String noSpace = NoSpaceException.explanation(rejection);
        return noSpace == null
                ? new Refused(Reason.UNAVAILABLE, message(rejection))
                : new Refused(NoSpaceException.reason(noSpace), noSpace);
    }

    private static String message(RaftException e) {
        return String.valueOf(e.getMessage());
    }
}
