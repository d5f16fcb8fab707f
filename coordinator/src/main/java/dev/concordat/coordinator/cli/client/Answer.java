package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.ProblemType;
import tools.jackson.databind.JsonNode;

/**
 * What a coordinator says to a call of its API: a result, or a problem that another node would not see otherwise.
 *
 * @param status of HTTP
 */
public record Answer(int status, JsonNode body) {

    private static final int FIRST_ERROR = 400;

    public boolean isProblem() {
        return status >= FIRST_ERROR;
    }

    /** Short name of the problem; empty if it is none of a coordinator's. */
    public String slug() {
        return ProblemType.slugOf(body.path("type").asString(""));
    }

    /** The problem in the coordinator's own words, which say what to do next. */
    public ClientFailure failure() {
        return new ClientFailure(
                sentence(body.path("title").asString("The coordinator answers " + status)),
                sentence(body.path("detail").asString("Try again")));
    }

    private static String sentence(String text) {
        return text.replaceAll("[.\\s]+$", "");
    }
}
