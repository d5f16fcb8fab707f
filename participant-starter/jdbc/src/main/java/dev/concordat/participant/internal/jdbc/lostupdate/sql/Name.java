package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The name of a table or column.
 *
 * @param qualifier the schema or table that precedes it, in lower case
 * @param value its last part, in lower case and without quotes
 * @param text its last part as it is written
 */
public record Name(@Nullable String qualifier, String value, String text) {

    /** Returns the name of a column that a result has labelled so. */
    public static Name ofLabel(String label, char quote) {
        String mark = String.valueOf(quote);
        return new Name(null, label.toLowerCase(Locale.ROOT), mark + label.replace(mark, mark + mark) + mark);
    }

    /** Returns null unless the tokens are exactly one name. */
    static @Nullable Name of(Tokens tokens) {
        int size = tokens.size();
        if (size == 0 || tokens.afterName(0) != size || Expressions.isBuiltInValue(tokens.get(size - 1))) {
            return null;
        }
        return new Name(
                size > 1 ? tokens.get(size - 3).value() : null,
                tokens.get(size - 1).value(),
                tokens.from(size - 1).text());
    }
}
