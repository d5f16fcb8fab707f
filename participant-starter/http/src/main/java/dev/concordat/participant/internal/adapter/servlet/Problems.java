package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.incoming.Problem;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Writes problems to servlet responses. */
final class Problems {

    /** In seconds. Phase two frees slots, and normally takes milliseconds. */
    static final String RETRY_AFTER = "1";

    private Problems() {}

    static void send(HttpServletResponse response, Problem problem) throws IOException {
        if (problem.slug().equals("overloaded")) {
            response.setHeader("Retry-After", RETRY_AFTER);
        }
        response.setStatus(problem.status());
        response.setContentType(Problem.MEDIA_TYPE);
        response.getOutputStream().write(problem.json());
    }
}
