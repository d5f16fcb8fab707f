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
sealed interface Attempt {

    /** The entry is committed, and applied on the leader. */
    record Committed() implements Attempt {}

    /** The entry is certainly not in any log. */
    record Refused(Reason reason, String message) implements Attempt {}

    /** The entry may be in a log, and may still be applied. */
    record Unknown(@Nullable Throwable cause) implements Attempt {}

    /**
     * Classifies a node's reply.
     *
     * @param reachedLog whether the entry may have been in that node's log when it replied
     */
    static Attempt of(RaftClientReply reply, boolean reachedLog) {
        return reply.isSuccess() ? new Committed() : of(reply.getException(), reachedLog);
    }

    /** Classifies a failure. Ratis returns some failures in the reply and throws others. */
    static Attempt of(@Nullable Throwable failure, boolean reachedLog) {
        return switch (failure) {
            // Always thrown before the entry is appended.
            case LeaderNotReadyException early -> new Refused(Reason.NOT_READY, message(early));
            case LeaderSteppingDownException early -> new Refused(Reason.NOT_READY, message(early));
            case ServerNotReadyException early -> new Refused(Reason.NOT_READY, message(early));
            case GroupMismatchException early -> new Refused(Reason.UNAVAILABLE, message(early));
            // Our state machine rejected the entry. It never fails a request once the entry is in the log.
            case StateMachineException early -> refused(early);
            // Can be thrown before or after the entry is appended.
            case NotLeaderException either ->
                reachedLog ? new Unknown(either) : new Refused(Reason.NO_LEADER, message(either));
            case ResourceUnavailableException either ->
                reachedLog ? new Unknown(either) : new Refused(Reason.OVERLOADED, message(either));
            case null -> new Unknown(null);
            case Throwable unknown -> new Unknown(unknown);
        };
    }

    private static Refused refused(StateMachineException early) {
        @Nullable String noSpace = NoSpaceException.explanation(early);
        return noSpace == null
                ? new Refused(Reason.UNAVAILABLE, message(early))
                : new Refused(Reason.NO_SPACE, noSpace);
    }

    private static String message(RaftException e) {
        return String.valueOf(e.getMessage());
    }
}
