package dev.concordat.participant.internal.web;

import dev.concordat.participant.internal.context.BranchScope;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.springframework.http.HttpStatus;

/** An RFC 9457 problem response. Its texts come from the starter, so only quotes and backslashes need escaping. */
record Problem(int status, String slug, String title, String detail) {

    static final String MEDIA_TYPE = "application/problem+json";

    /** Returns the problem of a read-only call that tried to write. */
    static Problem rejectedWrite(String cause) {
        return new Problem(
                HttpStatus.CONFLICT.value(),
                "branch-refused",
                "Refused",
                BranchScope.explainRejection(cause).replaceAll("[^\\x20-\\x7e]", " "));
    }

    byte[] json() {
        String json = "{\"type\":\"urn:concordat:problem:" + slug + "\",\"title\":\"" + title + "\",\"status\":"
                + status + ",\"detail\":\"" + detail.replace("\\", "\\\\").replace("\"", "\\\"") + "\"}";
        return json.getBytes(StandardCharsets.UTF_8);
    }

    void send(HttpServletResponse response) throws IOException {
        response.setStatus(status);
        response.setContentType(MEDIA_TYPE);
        response.getOutputStream().write(json());
    }
}
