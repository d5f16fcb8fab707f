package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.coordinator.request.CommitReply.NothingDecided;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.dao.TransientDataAccessResourceException;

/** Translates the coordinators' rejections of lock requests into Spring's exceptions. */
public final class LockFailures {

    private LockFailures() {}

    /** The coordinators rejected a value of the request, such as a ttl above their limit. */
    public static final class InvalidRequest extends InvalidDataAccessApiUsageException {

        private static final long serialVersionUID = 1L;

        InvalidRequest(String message) {
            super(message);
        }
    }

    static DataAccessException of(Object locks, LockClient.Reply reply) {
        String failed = "The request for the lock " + locks + " failed: ";
        return switch (reply.problem()) {
            case LockClient.Reply.NO_RESPONSE ->
                new TransientDataAccessResourceException(failed
                        + reply.detail()
                        + (NothingDecided.reasonWithoutResponse(reply.detail()).equals(NothingDecided.TLS_FAILURE)
                                ? " (" + NothingDecided.TLS_FAILURE + ")"
                                : ". Locks need a quorum of coordinators"));
            case "invalid-request" -> new InvalidRequest(failed + reply.detail() + " (invalid-request)");
            default -> new InvalidDataAccessApiUsageException(failed + reply.detail() + " (" + reply.problem() + ")");
        };
    }
}
