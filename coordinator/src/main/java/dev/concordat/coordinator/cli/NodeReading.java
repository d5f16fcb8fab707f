package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What is seen of one node.
 *
 * @param url where it was asked; null if it has not said where it can be reached
 * @param lastContactAt when it last answered the leader; null where the leader was not asked
 * @param silence why it did not answer; null if it did
 * @param condition in one word, as its health has it
 * @param detail the same for a person
 * @param clockAhead of this machine's, to a second; null if not known
 * @param diskFree bytes; null if not looked at
 * @param isOpen whether it answers those who show no token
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

    boolean answers() {
        return silence == null;
    }

    boolean isReady() {
        return "ready".equals(condition);
    }

    /** In one word. */
    String state() {
        return answers() ? (condition == null ? "answers" : condition) : "DOWN";
    }
}
