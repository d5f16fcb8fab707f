package dev.concordat.participant.internal.incoming;

import dev.concordat.participant.internal.context.WriteGuard;
import java.nio.charset.StandardCharsets;

/** An RFC 9457 problem response. Its texts come from the starter, so only quotes and backslashes need escaping. */
public record Problem(int status, String slug, String title, String detail) {

    public static final String MEDIA_TYPE = "application/problem+json";

    public static final int BAD_REQUEST = 400;
    public static final int CONFLICT = 409;
    public static final int NOT_IMPLEMENTED = 501;
    public static final int UNAVAILABLE = 503;

    /** The response of an application that has no participant name and does not need one. */
    public static final Problem NOT_A_PARTICIPANT = new Problem(
            NOT_IMPLEMENTED,
            "no-participant",
            "Not a participant",
            "this service has no participant name and only embedded databases,"
                    + " so it cannot participate in a global transaction; nothing was"
                    + " done. Set spring.application.name and use PostgreSQL, MySQL or MariaDB.");

    /** Returns the problem of a read-only call that tried to write. */
    public static Problem rejectedWrite(String cause) {
        return new Problem(
                CONFLICT,
                "branch-refused",
                "Refused",
                WriteGuard.explainRejection(cause).replaceAll("[^\\x20-\\x7e]", " "));
    }

    /** Returns the problem of a call that fails its consistent read. */
    public static Problem notInSnapshot(String cause) {
        return new Problem(CONFLICT, "not-in-snapshot", "Not in the snapshot", cause.replaceAll("[^\\x20-\\x7e]", " "));
    }

    public byte[] json() {
        String json = "{\"type\":\"urn:concordat:problem:" + slug + "\",\"title\":\"" + title + "\",\"status\":"
                + status + ",\"detail\":\"" + detail.replace("\\", "\\\\").replace("\"", "\\\"") + "\"}";
        return json.getBytes(StandardCharsets.UTF_8);
    }
}
