package dev.concordat.participant.internal.web;

import dev.concordat.participant.BranchRefusedException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link BranchRefusedException} into an HTTP response. The exception is searched for among the causes,
 * because transaction managers and frameworks wrap exceptions that are thrown at commit.
 *
 * @param refusal the exception
 */
record RefusalResponse(BranchRefusedException refusal) {

    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;

    /** In seconds. Phase two frees slots, and normally takes milliseconds. */
    static final String RETRY_AFTER = "1";

    static Optional<RefusalResponse> from(@Nullable Throwable thrown) {
        Set<Throwable> seen = new HashSet<>();
        for (Throwable cause = thrown; cause != null && seen.add(cause); cause = cause.getCause()) {
            if (cause instanceof BranchRefusedException refusal) {
                return Optional.of(new RefusalResponse(refusal));
            }
        }
        return Optional.empty();
    }

    void send(HttpServletResponse response) throws IOException {
        if (refusal.isOverload()) {
            response.setHeader("Retry-After", RETRY_AFTER);
        }
        problem().send(response);
    }

    int status() {
        return refusal.isOverload() ? UNAVAILABLE : CONFLICT;
    }

    private Problem problem() {
        String detail = String.valueOf(refusal.getMessage()).replaceAll("[^\\x20-\\x7e]", " ");
        return refusal.isOverload()
                ? new Problem(UNAVAILABLE, "overloaded", "Not accepting branches", detail)
                : new Problem(CONFLICT, "branch-refused", "Refused", detail);
    }
}
