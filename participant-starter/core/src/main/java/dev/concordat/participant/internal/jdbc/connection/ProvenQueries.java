package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Recognizes queries that need no read-only guard. The text must call no function that could write on another day, and the server
 * must have accepted it in read-only mode, which covers views and policies. Thread-safe.
 */
final class ProvenQueries {

    private static final int MAX_QUERIES = 10_000;
    private static final Duration VALIDITY = Duration.ofMinutes(1);

    /** The keywords and built-in functions of all supported databases that may precede a parenthesis. */
    private static final Set<String> BEFORE_PARENTHESIS =
            Set.of(("all and any as avg between by cast coalesce concat count"
                            + " else exists from in join length lower max min not now nullif on or over select sum then trim union"
                            + " upper using when where")
                    .split(" "));

    private static final String OPERATORS = "(,=<>+-*";

    /** Keeps only hashes. A collision skips the server's check, but not that of the text. */
    private final ExpiringCache<Integer, Boolean> accepted;

    ProvenQueries(LongSupplier nanos) {
        this.accepted = new ExpiringCache<>(MAX_QUERIES, VALIDITY, nanos);
    }

    /** Records that the statement has succeeded in read-only mode. */
    void add(String sql) {
        accepted.put(sql.hashCode(), true);
    }

    boolean contains(String sql, SqlRules rules) {
        return accepted.get(sql.hashCode()).isPresent() && rules.traits(sql).likelyReadOnly() && !mayCallFunction(sql);
    }

    private static boolean mayCallFunction(String sql) {
        for (int open = sql.indexOf('('); open >= 0; open = sql.indexOf('(', open + 1)) {
            int end = open;
            while (end > 0 && Character.isWhitespace(sql.charAt(end - 1))) {
                end--;
            }
            int start = end;
            while (start > 0 && !isDelimiter(sql.charAt(start - 1))) {
                start--;
            }
            if (start < end
                    && !BEFORE_PARENTHESIS.contains(sql.substring(start, end).toLowerCase(Locale.ROOT))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isDelimiter(char character) {
        return Character.isWhitespace(character) || OPERATORS.indexOf(character) >= 0;
    }
}
