package dev.concordat.sample;

import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;

/**
 * An error response, sent as problem details (RFC 9457).
 *
 * @param status HTTP status
 * @param slug last segment of the problem's type
 * @param title human-readable kind of problem
 * @param detail what happened and what to do next
 * @param transaction the global transaction in which the problem occurred; absent if there was none
 */
public record Problem(
        HttpStatus status,
        String slug,
        String title,
        String detail,
        @Nullable String transaction) {

    private static final String PREFIX = "urn:concordat:problem:";

    public Problem(HttpStatus status, String slug, String title, String detail) {
        this(status, slug, title, detail, null);
    }

    /** Creates the problem for a malformed request. */
    public static Problem invalidRequest(String detail) {
        return new Problem(HttpStatus.BAD_REQUEST, "invalid-request", "Invalid request", detail);
    }

    /** Returns a copy of this problem that names the given transaction. */
    public Problem withTransaction(String newTransaction) {
        return new Problem(status, slug, title, detail, newTransaction);
    }

    /** Returns the slug of a problem from another service; empty if its type lacks the sample's prefix. */
    public static String slugOf(ProblemDetail response) {
        String type = String.valueOf(response.getType());
        return type.startsWith(PREFIX) ? type.substring(PREFIX.length()) : "";
    }

    public ProblemDetail toDetail() {
        ProblemDetail body = ProblemDetail.forStatusAndDetail(status, detail);
        body.setType(URI.create(PREFIX + slug));
        body.setTitle(title);
        if (transaction != null) {
            body.setProperty("transaction", transaction);
        }
        return body;
    }
}
