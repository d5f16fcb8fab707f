package dev.concordat.participant.internal.jdbc.postgresql;

import java.util.regex.Pattern;

/** Recognizes calls that write large objects, which a read-only transaction does not prevent before PostgreSQL 16. */
final class LargeObjects {

    private static final String NAMES = "\\b(?:lo_(?:create?|from_bytea|import|put|truncate(?:64)?|unlink)|lowrite)\\b";
    private static final Pattern WRITE = Pattern.compile(NAMES + "\"?\\s*\\(", Pattern.CASE_INSENSITIVE);

    private LargeObjects() {}

    /** Checks only the SQL text, so a call inside a stored function is not detected. */
    static boolean areWrittenBy(String sql) {
        return WRITE.matcher(sql).find();
    }
}
