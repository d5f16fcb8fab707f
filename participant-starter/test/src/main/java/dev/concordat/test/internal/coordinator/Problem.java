package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TransactionView;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An error response of the wire contract. */
final class Problem extends RuntimeException {

    private final Body body;

    Problem(int status, String slug, String detail) {
        this(status, slug, detail, null);
    }

    private Problem(int status, String slug, String detail, @Nullable String reason) {
        super(detail, null, false, false);
        body = new Body(ProblemType.PAGE + slug, slug, status, detail, reason);
    }

    static Problem invalid(String detail) {
        return new Problem(400, "invalid-request", detail);
    }

    static Problem conflict(String slug, String detail) {
        return new Problem(409, slug, detail);
    }

    static TransactionView requireNotAborted(TransactionView view) {
        return requireNotAborted(view, Optional.empty());
    }

    static TransactionView requireNotAborted(TransactionView view, Optional<String> cause) {
        if (view.reason() != null) {
            String detail = cause.orElse("The transaction is aborted.");
            throw new Problem(409, "transaction-aborted", detail, view.reason());
        }
        return view;
    }

    /** Returns a field of a request body, which is null if the client left it out. */
    static <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw invalid("The field " + field + " is required.");
        }
        return value;
    }

    Response response() {
        return new Response(body.status(), body);
    }

    record Body(
            String type,
            String title,
            int status,
            @Nullable String detail,
            @Nullable String reason) {}
}
