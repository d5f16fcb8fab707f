package dev.concordat.coordinator.cli.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What one node answered, as it is.
 *
 * @param ahead how far its clock is ahead of this machine's, to a second; null if it did not say
 */
public record Probe(int status, String text, @Nullable Duration ahead) {

    private static final JsonMapper JSON = new JsonMapper();

    /** The body; a missing node if it is no JSON. */
    public JsonNode json() {
        try {
            return JSON.readTree(text);
        } catch (JacksonException other) {
            return JSON.missingNode();
        }
    }
}
