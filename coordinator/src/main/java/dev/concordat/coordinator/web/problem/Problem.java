package dev.concordat.coordinator.web.problem;

import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.internal.StarterAgent;
import java.net.URI;

/** The error types that the API returns (RFC 9457). The slug is the last part of the {@code type}. */
public enum Problem {
    INVALID_REQUEST("invalid-request", 400, "The request is not valid"),
    ID_FROM_THE_FUTURE("id-from-the-future", 400, "The transaction id is in the future"),
    UNAUTHENTICATED("unauthenticated", 401, "Authentication is required"),
    FORBIDDEN("forbidden", 403, "The caller is not authorized"),
    INVALID_TICKET("invalid-ticket", 403, "The context is not valid"),
    URL_NOT_ALLOWED("url-not-allowed", 403, "The callback URL is not allowed"),
    FOREIGN_ORIGIN("foreign-origin", 403, "Cross-site requests are not allowed"),
    NOT_FOUND("not-found", 404, "The resource was not found"),
    TRANSACTION_UNKNOWN("transaction-unknown", 404, "The transaction is unknown"),
    BRANCH_UNKNOWN("branch-unknown", 404, "The branch is unknown"),
    LOCK_NOT_HELD("lock-not-held", 404, "The lock is not held"),
    HISTORY_OFF("history-off", 404, "No history is kept here"),
    METHOD_NOT_ALLOWED("method-not-allowed", 405, "The method is not allowed here"),
    NOT_ACCEPTABLE("not-acceptable", 406, "The requested media type is not available"),
    TRANSACTION_ABORTED("transaction-aborted", 409, "The transaction was aborted"),
    TRANSACTION_COMMITTED("transaction-committed", 409, "The transaction was committed"),
    TRANSACTION_DECIDED("transaction-decided", 409, "The transaction is decided"),
    BRANCH_CONFLICT("branch-conflict", 409, "The branch conflicts with an enlisted branch"),
    SAGA_CONFLICT("saga-conflict", 409, "The request does not fit this kind of transaction"),
    TURN_CANCELLED("turn-cancelled", 409, "The turn of the saga was cancelled"),
    MEMBERSHIP_CONFLICT("membership-conflict", 409, "The membership change is not possible now"),
    DATABASE_CONFLICT("database-conflict", 409, "Instances of one participant use different databases"),
    NOT_RESOLVABLE("not-resolvable", 409, "The branch cannot be resolved"),
    LOCK_HELD("lock-held", 409, "The lock is held"),
    LOCK_LOST("lock-lost", 409, "The lock has ended"),
    OUTCOME_FORGOTTEN("outcome-forgotten", 410, "The outcome is no longer known"),
    TOO_LARGE("too-large", 413, "The request is too large"),
    UNSUPPORTED_MEDIA_TYPE("unsupported-media-type", 415, "The media type is not supported"),
    FOREIGN_HOST("foreign-host", 421, "The Host header does not match this node"),
    RATE_LIMITED("rate-limited", 429, "Too many requests"),
    INTERNAL_ERROR("internal-error", 500, "The coordinator failed"),
    UNAVAILABLE("unavailable", 503, "The cluster cannot decide now"),
    LOW_DISK_SPACE(StarterAgent.LOW_DISK_SPACE, 503, "No node has enough disk space"),
    OVERLOADED("overloaded", 503, "The coordinator is overloaded"),
    VOTES_PENDING("votes-pending", 503, "The votes did not arrive in time for the batch"),
    CUT_UNAVAILABLE("cut-unavailable", 503, "No consistent snapshot can be taken now"),
    HISTORY_UNAVAILABLE("history-unavailable", 503, "The history cannot be read now"),
    OUTCOME_UNKNOWN("outcome-unknown", 504, "The outcome of the call is unknown");

    private final String slug;
    private final int status;
    private final String title;

    Problem(String slug, int status, String title) {
        this.slug = slug;
        this.status = status;
        this.title = title;
    }

    public String slug() {
        return slug;
    }

    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    /** Returns the URI of the problem's documentation page, relative to the responding node. */
    public URI type() {
        return URI.create(ProblemType.PAGE + slug);
    }

    /** Whether the response has a {@code Retry-After} header, as every 429 and 503 has. */
    boolean hasRetryAfter() {
        return status == 503 || status == 429;
    }

    /** Creates the exception that responds with this problem. */
    public ProblemException because(String detail) {
        return new ProblemException(this, detail, null, null);
    }
}
