package dev.concordat.coordinator.cli.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One node's raw response.
 *
 * @param clockOffset how far its clock is ahead of this machine's, to within a second; null if it sent no date
 */
public record ProbeResponse(
        int status, String text, @Nullable Duration clockOffset) {

    private static final JsonMapper JSON = new JsonMapper();

    /** Returns the parsed body, or a missing node if it is not JSON. */
    public JsonNode json() {
        try {
            return JSON.readTree(text);
        } catch (JacksonException notJson) {
            return JSON.missingNode();
        }
    }
}
