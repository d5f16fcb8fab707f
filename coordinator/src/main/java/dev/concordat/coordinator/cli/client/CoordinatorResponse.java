package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.ProblemType;
import tools.jackson.databind.JsonNode;

/**
 * A coordinator's API response: a result, or a problem that any other node would return as well.
 *
 * @param status the HTTP status
 */
public record CoordinatorResponse(int status, JsonNode body) {

    private static final int MIN_ERROR_STATUS = 400;

    public boolean isProblem() {
        return status >= MIN_ERROR_STATUS;
    }

    /** Returns the body of a result, and throws the {@link #failure} of a problem. */
    public JsonNode result() {
        if (isProblem()) {
            throw failure();
        }
        return body;
    }

    /** Returns the problem's slug; empty if it is not a coordinator's problem. */
    public String slug() {
        return ProblemType.slugOf(body.path("type").asString(""));
    }

    /** Converts the problem to a failure with the coordinator's own text, which includes the fix. */
    public ClientFailure failure() {
        return new ClientFailure(
                stripFullStop(body.path("title").asString("The coordinator answers " + status)),
                stripFullStop(body.path("detail").asString("Try again")));
    }

    private static String stripFullStop(String text) {
        return text.replaceAll("[.\\s]+$", "");
    }
}
