package dev.concordat.participant.internal.client;

import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import java.util.Locale;

/** Reads the problem type (RFC 9457) from an error response. Stateless and thread-safe. */
final class ProblemBody {

    private static final String MEDIA_TYPE = "application/problem+json";

    private ProblemBody() {}

    /** Returns the {@code type}; empty if the body is not a problem document, has no type, or is malformed. */
    static String typeOf(String contentType, String body) {
        String mediaType = contentType.split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
        if (!mediaType.equals(MEDIA_TYPE)) {
            return "";
        }
        try {
            return Json.wire().tree(body).path("type").asString("");
        } catch (JsonException malformed) {
            return "";
        }
    }
}
