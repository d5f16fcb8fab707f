package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.ProblemType;
import org.jspecify.annotations.Nullable;

/** An error response of the wire contract. */
final class Problem extends RuntimeException {

    private final int status;
    private final String slug;
    private final @Nullable String reason;

    Problem(int status, String slug, String detail) {
        this(status, slug, detail, null);
    }

    Problem(int status, String slug, String detail, @Nullable String reason) {
        super(detail, null, false, false);
        this.status = status;
        this.slug = slug;
        this.reason = reason;
    }

    static Problem invalid(String detail) {
        return new Problem(400, "invalid-request", detail);
    }

    static Problem conflict(String slug, String detail) {
        return new Problem(409, slug, detail);
    }

    /** Returns a field of a request body, which is null if the client left it out. */
    static <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw invalid("The field " + field + " is required.");
        }
        return value;
    }

    Response response() {
        return new Response(status, new Body(ProblemType.PAGE + slug, slug, status, getMessage(), reason));
    }

    record Body(
            String type,
            String title,
            int status,
            @Nullable String detail,
            @Nullable String reason) {}
}
