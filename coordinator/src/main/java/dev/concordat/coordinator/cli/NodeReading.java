package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The externally visible state of one node.
 *
 * @param url the URL that was queried; null if the node has not announced one
 * @param lastContactAt when it last responded to the leader; null if the leader was not queried
 * @param silence why it did not respond; null if it did
 * @param condition the one-word condition from its health endpoint
 * @param detail the human-readable form of the condition
 * @param clockAhead how far its clock is ahead of this machine's, to within a second; null if unknown
 * @param diskFree free bytes; null if not read
 * @param isOpen whether it serves requests without a token
 */
record NodeReading(
        String node,
        String role,
        @Nullable String url,
        @Nullable Instant lastContactAt,
        @Nullable String silence,
        @Nullable String condition,
        @Nullable String detail,
        @Nullable Duration clockAhead,
        @Nullable Long diskFree,
        boolean isOpen) {

    boolean responded() {
        return silence == null;
    }

    boolean isReady() {
        return "ready".equals(condition);
    }

    /** Returns the node's state in one word. */
    String state() {
        return responded() ? (condition == null ? "answers" : condition) : "DOWN";
    }
}
