package dev.concordat.participant.internal.client;

import java.net.http.HttpResponse;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Reads the problem type (RFC 9457) from an error response. Stateless and thread-safe. */
final class ProblemBody {

    private static final String MEDIA_TYPE = "application/problem+json";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private ProblemBody() {}

    static String typeOf(HttpResponse<String> response) {
        return typeOf(response.headers().firstValue("Content-Type").orElse(""), response.body());
    }

    /** Returns the {@code type}; empty if the body is not a problem document, has no type, or is malformed. */
    static String typeOf(String contentType, String body) {
        String mediaType = contentType.split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
        if (!mediaType.equals(MEDIA_TYPE)) {
            return "";
        }
        try {
            return JSON.readTree(body).path("type").asString("");
        } catch (JacksonException malformed) {
            return "";
        }
    }
}
