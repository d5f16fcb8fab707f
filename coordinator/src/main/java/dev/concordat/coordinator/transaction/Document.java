package dev.concordat.coordinator.transaction;

import org.jspecify.annotations.Nullable;

/**
 * A replicated value that the state machine stores without interpreting it.
 *
 * @param version a random number that identifies the write, never {@link #ABSENT}
 * @param dueAt when the document next needs processing
 */
public record Document(long version, LogTime dueAt, String content) {

    /** The version of a document that does not exist. */
    public static final long ABSENT = 0;

    public Document {
        if (version == ABSENT) {
            throw new IllegalArgumentException("a document needs a version");
        }
    }

    public static long versionOf(@Nullable Document document) {
        return document == null ? ABSENT : document.version();
    }
}
